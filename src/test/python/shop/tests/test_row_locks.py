# SPDX-License-Identifier: Apache-2.0
"""Saves that overlap in PostgreSQL."""

from concurrent.futures import ThreadPoolExecutor, wait
from threading import Event

from django.contrib.auth.models import User
from django.db import OperationalError, connection, transaction
from django.test import Client, TransactionTestCase
from rtm_locks.admin import LockMixin

from ..admin import VariantInline
from ..models import Document, Maker, Product, Variant
from .support import STALE, fields_in, serving

TIMEOUT_SECONDS = 60


def is_locked(model):
    try:
        with transaction.atomic():
            list(model.objects.select_for_update(nowait=True, no_key=True))
    except OperationalError:
        return True
    return False


def somebody_waits():
    with connection.cursor() as cursor:
        cursor.execute("SELECT 1 FROM pg_locks WHERE NOT granted")
        return cursor.fetchone()


def open_page(user, url, field, edits=None):
    """Returns the function that saves the user's name in the field, on another thread."""
    client = Client()
    client.force_login(User.objects.create_superuser(user))
    form = {**fields_in(client.get(url)), field: user, **(edits or {}), "_save": "1"}

    def save():
        try:
            return client.post(url, form)
        finally:
            connection.close()

    return save


class RowLockTest(TransactionTestCase):
    def setUp(self):
        lamp = Product.objects.create(name="Lamp", maker=Maker.objects.create(name="Acme"))
        lamp.variant_set.create(name="Red")
        self.inline = f"/admin/shop/product/{lamp.pk}/change/", "variant_set-0-name"
        self.list = "/admin/shop/variant/", "form-0-name"

    def assert_first_wins(self, first, second, locked):
        is_saving, may_finish = Event(), Event()

        class SlowAdmin(LockMixin):
            def get_queryset(self, request):
                return super().get_queryset(request).select_related("maker" if self.model is Product else "product__maker")

            def save_model(self, request, *args, **kwargs):
                if request.user.username == "alice":
                    is_saving.set()
                    may_finish.wait(TIMEOUT_SECONDS)
                super().save_model(request, *args, **kwargs)

        class ProductAdmin(SlowAdmin):
            inlines = [VariantInline]

        class VariantAdmin(SlowAdmin):
            list_display = ["id", "name"]
            list_editable = ["name"]

        with serving({Product: ProductAdmin, Variant: VariantAdmin}), ThreadPoolExecutor() as threads:
            alice, bob = open_page("alice", *first), open_page("bob", *second)
            hers = threads.submit(alice)
            self.assertTrue(is_saving.wait(TIMEOUT_SECONDS))
            found = [model for model in (Maker, Product, Variant) if is_locked(model)]
            his = threads.submit(bob)
            while not his.done() and not somebody_waits():
                may_finish.wait(0.01)
            may_finish.set()
        self.assertEqual(found, locked)
        self.assertEqual(hers.result().status_code, 302)
        self.assertContains(his.result(), STALE)
        self.assertEqual(Variant.objects.get().name, "alice")

    def test_inline_before_list(self):
        self.assert_first_wins(self.inline, self.list, locked=[Product, Variant])

    def test_list_before_inline(self):
        self.assert_first_wins(self.list, self.inline, locked=[Variant])

    def test_two_change_forms(self):
        self.assert_first_wins(self.inline, self.inline, locked=[Product, Variant])

    def test_repeat_that_waits_for_the_first_submission_does_not_undo_it(self):
        class SavingAgain(LockMixin):
            inlines = [VariantInline]

            def response_post_save_change(self, request, obj):
                obj.save()
                return super().response_post_save_change(request, obj)

        with serving({Product: SavingAgain}):
            alice = open_page("alice", self.inline[0], "name", {"variant_set-0-DELETE": "on"})
            with ThreadPoolExecutor() as threads, transaction.atomic():
                # These are the writes of the first submission.
                Product.objects.update(name="alice")
                Variant.objects.all().delete()
                repeat = threads.submit(alice)
                while not repeat.done() and not somebody_waits():
                    wait([repeat], 0.01)
        self.assertEqual(repeat.result().status_code, 302)
        self.assertEqual(Product.objects.get().name, "alice")

    def test_view_of_the_guide_keeps_a_column_that_changes_while_it_waits(self):
        Document.objects.create(key="minutes", title="Old")
        alice = open_page("alice", "/documents/minutes", "title")
        with ThreadPoolExecutor() as threads, transaction.atomic():
            Document.objects.update(views=7)
            hers = threads.submit(alice)
            while not hers.done() and not somebody_waits():
                wait([hers], 0.01)
        self.assertEqual(hers.result().status_code, 302)
        self.assertEqual(Document.objects.values_list("title", "views").get(), ("alice", 7))
