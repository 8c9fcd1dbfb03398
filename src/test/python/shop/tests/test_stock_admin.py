# SPDX-License-Identifier: Apache-2.0
"""The rules of the guide in a stock admin."""

import base64
import json
from datetime import timedelta
from unittest import skipIf
from unittest.mock import patch

import django
from django.contrib.admin.utils import quote
from django.contrib.auth.models import AnonymousUser, User
from django.contrib.sessions.models import Session
from django.core.checks import run_checks
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import models
from django.db.models.functions import RowNumber
from django.forms import ModelForm, modelform_factory
from django.http import HttpRequest, HttpResponse
from django.test import RequestFactory, override_settings
from django.test.utils import isolate_apps
from django.utils import timezone
from rtm_locks import Refused, check_not_locked, lock_form
from rtm_locks.admin import LockMixin
from rtm_locks.records import channel_of, lock_name_of, values_of

from ..admin import ProductAdmin, VariantInline
from ..models import Contract, Document, Maker, Product, Tag, Variant
from .support import LIST, STALE, TAKEN, ShopTest, edited_by, fields_in, lock_in, options_in, service_is_down, serving, versions_in


class ChangeFormTest(ShopTest):
    databases = {"default", "other"}

    def test_owner_saves(self):
        with edited_by("alice", self.lamp):
            self.client.post(self.url, self.open_form())
        self.assert_names("By Alice", "Desk")

    def test_only_the_page_after_a_save_confirms_it(self):
        self.assertIn("saved", lock_in(self.client.post(self.url, {**self.open_form(), "_continue": "1"}, follow=True)))
        self.assertNotIn("saved", lock_in(self.client.get(self.url)))
        self.assertContains(self.client.post(self.url, self.open_form(), follow=True), f'name="{self.lamp.pk}" saved=""', count=1)
        self.assertNotIn("saved", lock_in(self.client.post(self.url, {**self.open_form(), "name": ""})))
        self.assertNotContains(self.client.get(LIST), "saved=")

    def test_another_owner_refuses_the_save_and_the_text_stays(self):
        with edited_by("bob", self.lamp):
            response = self.client.post(self.url, self.open_form())
        self.assertContains(response, TAKEN)
        self.assertContains(response, 'value="By Alice"')
        self.assert_names("Lamp", "Desk")

    def test_any_change_of_what_the_form_shows_makes_it_stale(self):
        changes = {
            "column": lambda: Product.objects.update(price=2),
            "empty column": lambda: Product.objects.update(maker=None),
            "file": lambda: Product.objects.update(leaflet="other.pdf"),
            "many to many": lambda: self.lamp.tags.add(Tag.objects.create(name="sale")),
            "inline row": lambda: self.lamp.variant_set.update(name="Blue"),
            "removed inline row": lambda: Variant.objects.update(product=self.desk),
        }
        for name, change in changes.items():
            with self.subTest(name):
                form = self.open_form()
                change()
                self.assertContains(self.client.post(self.url, form), STALE)
        self.assert_names("Lamp", "Desk")

    def test_row_that_the_form_does_not_have_is_no_conflict(self):
        form = self.open_form()
        self.lamp.variant_set.create(name="Green")
        self.assertEqual(self.client.post(self.url, {**form, "variant_set-0-name": "Blue"}).status_code, 302)
        self.assertEqual([variant.name for variant in Variant.objects.all()], ["Blue", "Green"])

    def test_submitted_row_that_the_version_does_not_cover_is_refused(self):
        version = versions_in(self.client.get(self.url))
        self.lamp.variant_set.create(name="Green")
        self.assertContains(self.client.post(self.url, {**self.open_form(), **version}), STALE)

    def test_repeated_submission_is_no_conflict_unless_it_would_change_something(self):
        form = {**self.open_form(), "variant_set-0-name": "Blue"}
        self.assertEqual([self.client.post(self.url, form).status_code for _ in range(2)], [302, 302])
        new_row = {"variant_set-TOTAL_FORMS": 2, "variant_set-1-name": "Green"}
        for change in ({"price": 2}, {"variant_set-0-name": "Red"}, {"variant_set-0-DELETE": "on"}, new_row):
            with self.subTest(change):
                self.assertContains(self.client.post(self.url, {**form, **change}), STALE)

    def test_page_of_another_record_or_of_none_confirms_a_save(self):
        for button in ("_saveasnew", "_addanother"):
            with self.subTest(button):
                form = {**fields_in(self.client.get(self.url)), button: "1"}
                page = self.client.post(self.url, form, follow=True)
                self.assertEqual(options_in(page)["confirmation"]["name"], str(self.lamp.pk))
                self.assertNotIn("saved", options_in(page).get("attributes", {}))

    def test_stale_form_is_refused_again(self):
        form = self.open_form()
        Product.objects.update(price=2)
        again = {**form, **versions_in(self.client.post(self.url, form))}
        self.assertContains(self.client.post(self.url, again), STALE)

    def test_form_without_a_version_is_refused(self):
        self.assertContains(self.client.post(self.url, {**self.open_form(), "lock_version": ""}), STALE)

    def test_change_outside_the_form_is_no_conflict(self):
        form = self.open_form()
        Product.objects.update(views=7)
        self.client.post(self.url, form)
        self.assertEqual(Product.objects.get(name="By Alice").views, 7)

    def test_inline_row_that_somebody_edits_elsewhere_cannot_be_changed(self):
        with edited_by("bob", self.red):
            self.assertContains(self.client.post(self.url, {**self.open_form(), "variant_set-0-DELETE": "on"}), "bob is editing")
            self.client.post(self.url, self.open_form())
        self.assert_names("By Alice", "Desk")

    def test_user_who_may_only_delete_rows_cannot_delete_one_that_somebody_edits(self):
        self.sign_in_with("change_product", "view_variant", "delete_variant")
        with edited_by("bob", self.red):
            self.assertContains(self.client.post(self.url, {**self.open_form(), "variant_set-0-DELETE": "on"}), "bob is editing")
        self.assertEqual(Variant.objects.count(), 1)

    def test_inline_row_cannot_be_deleted_with_a_record_that_somebody_edits(self):
        class ProductInline(VariantInline):
            model = Product
            fields = ["name"]

        class MakerAdmin(LockMixin):
            inlines = [ProductInline]

        url = f"/admin/shop/maker/{self.maker.pk}/change/"
        with serving({Maker: MakerAdmin}), edited_by("bob", self.red):
            self.assertContains(self.client.post(url, {**fields_in(self.client.get(url)), "product_set-0-DELETE": "on"}), "bob is editing")
        self.assert_names("Lamp", "Desk")

    def test_save_as_new_needs_no_lock(self):
        form = {**self.open_form(), "_saveasnew": "1", "lock_version": ""}
        with edited_by("bob", self.lamp), service_is_down:
            self.client.post(self.url, form)
        self.assert_names("Lamp", "Desk", "By Alice")

    def test_admin_with_a_form_of_its_own_cannot_bypass_the_check(self):
        form = self.open_form()
        own = modelform_factory(Product, fields=["name"])
        with patch.object(ProductAdmin, "get_form", lambda *_, **__: own), edited_by("bob", self.lamp):
            self.assertEqual(self.client.post(self.url, form).status_code, 403)
        self.assert_names("Lamp", "Desk")

    def test_admin_of_another_database_saves(self):
        Document.objects.using("other").create(key="minutes", title="Old")
        url = "/admin/shop/document/minutes/change/"
        with patch.object(LockMixin, "get_queryset", lambda *_: Document.objects.using("other")):
            self.client.post(url, {**versions_in(self.client.get(url)), "key": "minutes", "title": "New"})
        self.assertEqual(Document.objects.using("other").get().title, "New")

    def test_proxy_model_has_the_same_lock(self):
        url = f"/admin/shop/offer/{self.lamp.pk}/change/"
        with edited_by("bob", self.lamp):
            self.assertContains(self.client.post(url, {**versions_in(self.client.get(url)), "name": "New"}), TAKEN)

    @isolate_apps("shop")
    def test_child_model_shares_the_locks_of_the_parent_whose_key_it_has(self):
        class Book(models.Model):
            book_id = models.AutoField(primary_key=True)

        class Article(models.Model):
            article_id = models.AutoField(primary_key=True)

        class Review(Book, Article):
            pass

        class ShortReview(Review):
            pass

        class Reprint(Book):
            code = models.IntegerField(primary_key=True)

        self.assertEqual([channel_of(model) for model in (Review, ShortReview, Reprint)], ["shop.book", "shop.book", "shop.reprint"])

    def test_new_key_cannot_be_that_of_a_record_that_somebody_edits(self):
        _, minutes = (Document.objects.create(key=key, title=key) for key in ("draft", "minutes"))
        url = "/admin/shop/document/draft/change/"
        form = fields_in(self.client.get(url))
        request = RequestFactory().post("/", {**form, "key": "minutes"})
        request.user = self.alice
        plain = modelform_factory(Document, fields=["key"])(request.POST, instance=Document.objects.get(key="draft"))
        with edited_by("bob", minutes):
            self.assertContains(self.client.post(url, request.POST.dict()), "bob is editing")
            lock_form(request, plain)
            self.assertIn("bob is editing", str(plain.non_field_errors()))
            self.assertContains(self.client.post(url, {**form, "key": ""}), "This field is required")
            self.assertEqual(self.client.post(url, {**form, "key": "copy"}).status_code, 302)
        self.assertEqual(Document.objects.get(key="minutes").title, "minutes")

    def test_new_key_is_checked_as_the_form_has_cleaned_it(self):
        class LowerCaseForm(ModelForm):
            class Meta:
                model = Document
                fields = ["key", "title"]

            def clean_key(self):
                return self.cleaned_data["key"].lower()

        def view(request):
            request.user = self.alice
            form = LowerCaseForm(request.POST or None, instance=Document.objects.get(key="draft"))
            return HttpResponse(f"{lock_form(request, form).version_field}{form}")

        _, minutes = (Document.objects.create(key=key, title=key) for key in ("draft", "minutes"))
        url = "/admin/shop/document/draft/change/"
        with serving({Document: type("Documents", (LockMixin,), {"form": LowerCaseForm})}), edited_by("bob", minutes):
            fields = fields_in(view(RequestFactory().get("/")))
            self.assertContains(view(RequestFactory().post("/", {**fields, "key": "Minutes"})), "bob is editing")
            self.assertNotContains(view(RequestFactory().post("/", {**fields, "key": "Copy"})), "errorlist")
            self.assertContains(self.client.post(url, {**fields_in(self.client.get(url)), "key": "Minutes"}), "bob is editing")
        self.assertEqual(Document.objects.get(key="minutes").title, "minutes")

    def test_new_key_of_a_child_model_cannot_be_that_of_a_record_that_somebody_edits(self):
        Contract.objects.create(key="draft", title="draft")
        url = "/admin/shop/contract/draft/change/"
        with serving({Contract: LockMixin}), edited_by("bob", Document.objects.create(key="minutes", title="minutes")):
            response = self.client.post(url, {**fields_in(self.client.get(url)), "key": "minutes"})
        self.assertEqual(Document.objects.get(key="minutes").title, "minutes")
        self.assertContains(response, "bob is editing")

    def test_any_key_can_be_locked(self):
        for key in ("..", "_admin", 'a/*=revoke,"<b>', "ü" * 300):
            with self.subTest(key), edited_by("bob", document := Document.objects.create(key=key, title="Old")):
                url = f"/admin/shop/document/{quote(key)}/change/"
                form = {**versions_in(self.client.get(url)), "key": key, "title": "New"}
                self.assertContains(self.client.post(url, form), "bob is editing")
                self.assertEqual(self.client.get(lock_in(self.client.get(url))["token-url"]).status_code, 200)
                self.assertEqual(Document.objects.get(pk=document.pk).title, "Old")


class ModeTest(ShopTest):
    def test_outage_refuses_saves(self):
        with service_is_down:
            self.assertContains(self.client.post(self.url, self.open_form()), "cannot be reached")

    @patch.object(ProductAdmin, "lock_fail_open", True)
    def test_fail_open_leaves_it_to_the_version(self):
        form = self.open_form()
        with service_is_down:
            self.client.post(self.url, form)
            self.assertContains(self.client.post(self.url, {**form, "name": "Stale"}), STALE)
        self.assert_names("By Alice", "Desk")

    @patch.object(ProductAdmin, "lock_fail_open", True)
    def test_wrong_secret_is_no_outage(self):
        with override_settings(RTM_LOCKS_SECRET="x" * 32):
            self.assertContains(self.client.post(self.url, self.open_form()), "has refused the check")

    @patch.object(ProductAdmin, "lock_warn_only", True)
    def test_warn_only_lets_the_first_save_win(self):
        form = self.open_form()
        with edited_by("bob", self.lamp):
            self.client.post(self.url, form)
            self.assertContains(self.client.post(self.url, {**form, "name": "Second"}), STALE)
        self.assert_names("By Alice", "Desk")

    def test_user_who_only_warns_blocks_nobody(self):
        with edited_by("bob", self.lamp, mode="shared"):
            self.client.post(self.url, self.open_form())
        self.assert_names("By Alice", "Desk")

    def test_missing_settings_are_reported(self):
        for value in ("localhost:8080", None):
            with self.subTest(value), override_settings(RTM_LOCKS_URL=value, RTM_LOCKS_SECRET=value):
                self.assertEqual([error.id for error in run_checks()], ["rtm_locks.E001", "rtm_locks.E002"])


class RightsTest(ShopTest):
    databases = {"default", "other"}

    def rights_from(self, url):
        payload = self.client.get(url).content.split(b".")[1]
        return json.loads(base64.urlsafe_b64decode(payload + b"=="))["allow"]

    def assert_no_token(self, *paths):
        for path in paths:
            self.assertEqual(self.client.get(f"{LIST}{path}lock-token/").status_code, 403)

    def test_take_over_needs_the_permission_to_delete(self):
        watch, lock = ["*=release", "shop.product=subscribe,get"], f"shop.product/{self.lamp.pk}=create,acquire"
        attributes = lock_in(self.client.get(self.url))
        self.assertIn("take-over", attributes)
        self.assertEqual(self.rights_from(attributes["token-url"]), [*watch, f"{lock},revoke"])
        self.sign_in_with("change_product")
        self.assertEqual(self.rights_from(attributes["token-url"]), [*watch, lock])
        self.assertNotIn("take-over", lock_in(self.client.get(self.url)))

    @override_settings(SESSION_SAVE_EVERY_REQUEST=True)
    def test_token_does_not_extend_the_session(self):
        end = timezone.now() + timedelta(hours=1)
        Session.objects.update(expire_date=end)
        self.rights_from(f"{LIST}lock-token/")
        self.assertEqual(Session.objects.get().expire_date, end)
        self.client.get(LIST)
        self.assertGreater(Session.objects.get().expire_date, end)

    def test_viewer_only_watches(self):
        self.sign_in_with("view_product")
        self.assertEqual(self.rights_from(f"{LIST}lock-token/"), ["*=release", "shop.product=subscribe,get"])
        self.assertIsNone(lock_in(self.client.get(self.url)))
        self.assert_no_token(f"{self.lamp.pk}/", "0/")

    def test_others_get_no_token(self):
        self.sign_in_with("view_maker")
        self.assert_no_token("", f"{self.lamp.pk}/")
        self.client.logout()
        self.assertIn("/login/", self.client.get(f"{LIST}lock-token/").url)

    @patch.object(ProductAdmin, "get_queryset", lambda *_: Product.objects.exclude(name="Lamp"))
    def test_deleted_record_has_a_token_but_a_hidden_one_has_none(self):
        self.assertIn("shop.product/0=create,acquire", self.rights_from(f"{LIST}0/lock-token/"))
        self.assert_no_token(f"{self.lamp.pk}/", "*/")

    @patch.object(LockMixin, "get_queryset", lambda *_: Document.objects.none())
    def test_lock_name_of_a_hidden_record_is_not_an_unused_key(self):
        hidden = Document.objects.create(key="board minutes")
        for key, status in ((hidden.pk, 403), ("deleted minutes", 200)):
            self.assertEqual(self.client.get(f"/admin/shop/document/{lock_name_of(key)}/lock-token/").status_code, status)

    @patch.object(LockMixin, "get_queryset", lambda *_: Document.objects.using("other").exclude(key="hidden"))
    def test_key_of_a_hidden_record_in_another_database_is_not_unused(self):
        Document.objects.using("other").create(key="hidden")
        for key, status in (("hidden", 403), ("deleted", 200)):
            self.assertEqual(self.client.get(f"/admin/shop/document/{key}/lock-token/").status_code, status)


class OtherWritesTest(ShopTest):
    def open_list(self, *prices):
        rows = {
            "TOTAL_FORMS": 2,
            "INITIAL_FORMS": 2,
            "0-id": self.lamp.pk,
            "1-id": self.desk.pk,
            "0-price": prices[0],
            "1-price": prices[1],
        }
        return {**versions_in(self.client.get(LIST)), **{f"form-{name}": value for name, value in rows.items()}, "_save": "1"}

    def act(self, action, *selected, **more):
        return self.client.post(LIST, {"action": action, "_selected_action": [each.pk for each in selected], **more}, follow=True)

    def test_list_saves_only_rows_that_nobody_else_edits(self):
        with edited_by("bob", self.lamp):
            self.assertContains(self.client.post(LIST, self.open_list("5.00", "6.00")), TAKEN)
            self.client.post(LIST, self.open_list("1.00", "7.00"))
        self.assert_prices(1, 7)

    @patch.object(ProductAdmin, "list_display", ["id", "name"])
    @patch.object(ProductAdmin, "list_editable", ["name"])
    def test_list_names_a_record_as_it_is_stored(self):
        with edited_by("bob", self.lamp):
            self.assertContains(self.client.post(LIST, {**self.open_list(1, 1), "form-0-name": "New", "form-1-name": "Desk"}), TAKEN)

    def test_stale_list_overwrites_nothing(self):
        touched, untouched = self.open_list("5.00", "6.00"), self.open_list("1.00", "7.00")
        Product.objects.filter(pk=self.lamp.pk).update(price=3)
        refused = self.client.post(LIST, touched)
        self.assertContains(refused, STALE)
        self.assertContains(self.client.post(LIST, {**touched, **versions_in(refused)}), STALE)
        self.client.post(LIST, untouched)
        self.assert_prices(3, 7)

    @patch.object(ProductAdmin, "list_display", ["name", "leaflet"])
    @patch.object(ProductAdmin, "list_editable", ["leaflet"])
    def test_list_saves_an_upload_with_the_name_of_the_stored_file(self):
        Product.objects.update(leaflet="same.txt")
        self.client.post(LIST, {**self.open_list(1, 1), "form-0-leaflet": SimpleUploadedFile("same.txt", b"New")})
        with Product.objects.first().leaflet as leaflet:
            self.assertEqual(leaflet.read(), b"New")

    def test_version_of_a_time_does_not_depend_on_its_zone(self):
        now = timezone.now()
        first, second = (values_of(User(last_login=time), ["last_login"]) for time in (now, timezone.localtime(now)))
        self.assertEqual(first, second)

    def test_action_is_refused_unless_it_only_reads(self):
        with edited_by("bob", self.lamp):
            self.assertContains(self.act("give_away", self.lamp, self.desk), TAKEN)
            self.assertContains(self.act("delete_selected", self.lamp, post="yes"), TAKEN)
            self.assertContains(self.act("export", self.lamp, self.desk), "Lamp, Desk")
            self.assert_prices(1, 1)
            self.act("give_away", self.desk, select_across="0")
        self.assert_prices(1, 0)

    @patch.object(ProductAdmin, "get_queryset", lambda *_: Product.objects.prefetch_related("tags"))
    def test_action_works_with_a_queryset_that_prefetches(self):
        with edited_by("bob", self.lamp):
            self.assertContains(self.act("give_away", self.lamp), TAKEN)
            self.act("give_away", self.desk)
        self.assert_prices(1, 0)

    def test_select_all_with_1000_rows(self):
        Product.objects.bulk_create(Product(name=f"Chair {number}") for number in range(1000))
        with edited_by("bob", Product.objects.last()):
            self.assertContains(self.act("give_away", self.lamp, select_across="1"), "bob is editing “Chair 999”")
        with edited_by("alice", self.lamp):
            self.act("give_away", self.lamp, select_across="1")
            self.assertEqual(Product.objects.filter(price=0).count(), 1002)
            self.act("delete_selected", self.lamp, select_across="1", post="yes")
        self.assert_names()

    def test_only_the_owner_deletes(self):
        urls = [f"{LIST}{self.lamp.pk}/delete/", f"/admin/shop/maker/{self.maker.pk}/delete/"]
        with edited_by("bob", self.lamp):
            for url in urls:
                self.assertContains(self.client.post(url, {"post": "yes"}, follow=True), TAKEN)
        with edited_by("alice", self.lamp):
            self.client.post(urls[0], {"post": "yes"})
        self.assert_names("Desk")


class PlainViewTest(ShopTest):
    """The view and the template are those of the guide."""

    databases = {"default", "other"}

    def test_view_refuses_other_users_and_stale_forms(self):
        document = Document.objects.create(key="minutes", title="Old")
        page = self.client.get("/documents/minutes")
        self.assertContains(page, '<rtm-lock  channel="shop.document" name="minutes" take-over="" token-url="?lock-token=">')
        self.assertRegex(self.client.get("/documents/minutes?lock-token=").content, rb"^[\w-]+\.[\w-]+\.[\w-]+$")
        form = {**versions_in(page), "title": "New"}
        with edited_by("bob", document):
            self.assertContains(self.client.post("/documents/minutes", form), "bob is editing")
        self.assertEqual(self.client.post("/documents/minutes", form).status_code, 302)
        self.assertContains(self.client.post("/documents/minutes", {**form, "title": "Stale"}), STALE)
        self.assertEqual(Document.objects.get().title, "New")

    def test_refused_form_with_a_new_key_keeps_the_lock_of_its_record(self):
        request = RequestFactory().post("/", {"key": "copy", "lock_version": "stale"})
        request.user = self.alice
        form = modelform_factory(Document, fields=["key"])(request.POST, instance=Document.objects.create(key="draft"))
        self.assertIn('name="draft"', lock_form(request, form).attributes)

    def test_anonymous_request_is_refused_only_for_a_record_that_somebody_edits(self):
        request = HttpRequest()
        request.user = AnonymousUser()
        with edited_by("bob", self.lamp):
            check_not_locked(request, [self.desk])
            self.assertRaisesMessage(Refused, TAKEN, check_not_locked, request, [self.lamp])

    def test_queryset_may_be_sliced_or_combined(self):
        request = RequestFactory().post("/")
        request.user = self.alice
        lamps, desks = (Product.objects.filter(name=name).order_by() for name in ("Lamp", "Desk"))
        with edited_by("bob", self.lamp):
            check_not_locked(request, Product.objects.all()[1:])
            for records in (Product.objects.all()[:1], desks.union(lamps)):
                self.assertRaisesMessage(Refused, TAKEN, check_not_locked, request, records)

    @skipIf(django.VERSION < (4, 2), "Older versions cannot filter by a window function.")
    def test_queryset_may_be_filtered_by_a_window_function(self):
        request = RequestFactory().post("/")
        request.user = self.alice
        numbered = Product.objects.annotate(number=models.Window(RowNumber(), order_by="pk"))
        with edited_by("bob", self.desk):
            self.assertRaisesMessage(Refused, "bob is editing “Desk”", check_not_locked, request, numbered.filter(number__gt=1))
            check_not_locked(request, numbered.filter(number=1))

    def test_lock_name_may_be_a_number_that_is_too_large_for_sqlite(self):
        request = RequestFactory().post("/")
        request.user = self.alice
        products = Product.objects.using("other")
        with edited_by("bob", Product(pk=2**63)), edited_by("bob", products.create(name="Lamp")):
            self.assertRaisesMessage(Refused, TAKEN, check_not_locked, request, products)

    def test_queryset_may_be_empty(self):
        request = RequestFactory().post("/")
        request.user = self.alice
        with edited_by("bob", self.lamp):
            check_not_locked(request, Product.objects.none())
