# SPDX-License-Identifier: Apache-2.0
"""Runs a kind of admin without the mixin, and with the mixin before and after its class."""

from contextlib import contextmanager

from django.apps import apps
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import User
from django.core.management.color import no_style
from django.db import connection, transaction
from django.test import TestCase
from rtm_locks.admin import LockMixin
from shop.tests.support import edited_by, fields_in, lock_in, serving


def stored_rows():
    tables = [model for model in apps.get_models(include_auto_created=True) if model._meta.app_label in ("shop", "kinds", "addons")]
    rows = {}
    for model in tables:
        # The time of a history entry differs from run to run.
        columns = [field.attname for field in model._meta.concrete_fields if field.name != "history_date"]
        rows[model._meta.label] = list(model._base_manager.order_by("pk").values_list(*columns))
    return rows, list(LogEntry.objects.order_by("pk").values_list("object_repr", "change_message"))


def with_mixin(admins):
    """Yields the admins for each order of the base classes."""
    for step in (1, -1):
        yield {model: type(kind.__name__, (LockMixin, kind)[::step], {"__module__": __name__}) for model, kind in admins.items()}


def list_url(model):
    return f"/admin/{model._meta.app_label}/{model._meta.model_name}/"


class Comparison(TestCase):
    maxDiff = None

    def setUp(self):
        self.alice = User.objects.create_superuser("alice")

    @contextmanager
    def trial(self, admins):
        """Each trial starts with the same rows, and gives new rows the same keys."""
        with transaction.atomic(), serving(admins), connection.cursor() as cursor:
            cursor.execute("".join(connection.ops.sequence_reset_sql(no_style(), apps.get_models(include_auto_created=True))))
            self.client = self.client_class()
            self.client.force_login(self.alice)
            self.seen = []
            yield
            transaction.set_rollback(True)

    def visit(self, url, data=None):
        response = self.client.get(url, follow=True) if data is None else self.client.post(url, data, follow=True)
        fields = {name: value for name, value in fields_in(response).items() if not name.endswith("lock_version")}
        context = response.context or {}
        texts = [context.get("title"), str(context.get("errors")), *map(str, context.get("messages") or ())]
        page = response.status_code, response.redirect_chain, type(response), getattr(response, "template_name", None)
        self.seen.append((url, page, fields, texts, None if data is None else stored_rows()))
        return response

    def submit(self, url, **changes):
        return self.visit(url, {**fields_in(self.visit(url)), **changes})

    def assert_same(self, admins, journey):
        with self.trial(admins):
            journey()
        expected = self.seen
        for locked in with_mixin(admins):
            with self.trial(locked):
                journey()
            self.assertEqual(self.seen, expected)

    def assert_refused(self, admins, record, write):
        for locked in with_mixin(admins):
            with self.trial(locked), edited_by("bob", record):
                before = stored_rows()
                response = write()
                self.assertTrue(response.status_code == 403 or b"bob is editing" in response.content, self.seen[-1][:4])
                self.assertEqual(stored_rows(), before)

    def check_kind(self, admins, record, field="name"):
        """A lone user notices no difference, and a second one overwrites nothing. The first admin is that of the record."""
        index = list_url(next(iter(admins)))
        change = f"{index}{record.pk}/change/"

        def save(text, form=None):
            return self.visit(change, {**(form or fields_in(self.visit(change))), field: text, "_continue": "1"})

        def journey():
            self.submit(index, **{"form-0-name": "In the list", "_save": "1"})
            with_errors = fields_in(save("too long " * 30))
            self.assertContains(save("Corrected", with_errors), "was changed successfully")
            self.submit(change, name="Copy", _saveasnew="1")
            self.submit(f"{index}add/", name="Added", _save="1")
            self.submit(f"{change}?_popup=1", _save="1")
            self.visit(f"{index}?q=Co&o=-1")
            self.visit(f"{index}{record.pk}/history/")
            for action in ("rename", "delete_selected"):
                self.visit(index, {"action": action, "index": 0, "_selected_action": record.pk})
            self.submit(f"{index}{record.pk}/delete/")
            self.visit(index, {"action": "delete_selected", "select_across": 1, "_selected_action": record.pk, "post": "yes"})

        self.assert_same(admins, journey)
        self.assert_refused(admins, record, lambda: save("Refused"))
        for locked in with_mixin(admins):
            with self.trial(locked):
                page = self.visit(change)
                self.assertEqual(self.client.get(lock_in(page)["token-url"]).status_code, 200)
                save("First")
                before = stored_rows()
                save("Stale", fields_in(page))
                self.assertEqual(stored_rows(), before)
