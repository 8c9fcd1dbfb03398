# SPDX-License-Identifier: Apache-2.0
"""A form of the admin that adds or deletes inline rows or files is submitted twice."""

from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile
from django.forms import ModelForm
from rtm_locks.admin import LockMixin

from ..admin import VariantInline
from ..models import Maker, Product
from .support import LIST, REPEAT, STALE, ShopTest, edited_by, fields_in, serving


def adding(*names):
    return {"variant_set-TOTAL_FORMS": 1 + len(names), **{f"variant_set-{i}-name": name for i, name in enumerate(names, 1)}}


class RepeatTest(ShopTest):
    def assert_rows(self, *names):
        self.assertEqual([variant.name for variant in self.lamp.variant_set.all()], list(names))

    def assert_saved_once(self, edits, *names):
        form = {**self.open_form(), **edits}
        self.assertNotContains(self.client.post(self.url, form, follow=True), REPEAT)
        again = self.client.post(self.url, form, follow=True)
        self.assertContains(again, REPEAT)
        self.assertRedirects(again, LIST)
        self.assert_rows(*names)
        self.assertEqual(LogEntry.objects.count(), 1)

    def test_added_row(self):
        self.assert_saved_once({"name": "Lamp", **adding("Green")}, "Red", "Green")

    def test_changed_field_and_added_row(self):
        self.assert_saved_once(adding("Green"), "Red", "Green")

    def test_deleted_row(self):
        self.assert_saved_once({"variant_set-0-DELETE": "on"})

    def test_added_rows_that_equal_an_old_one(self):
        self.assert_saved_once({"name": "Lamp", **adding("Red", "Red")}, "Red", "Red", "Red")

    def test_repeat_after_the_lock_has_passed_on(self):
        form = {**self.open_form(), **adding("Green")}
        self.client.post(self.url, form)
        with edited_by("bob", self.lamp):
            self.assertContains(self.client.post(self.url, form, follow=True), REPEAT)

    def test_repeat_does_not_run_the_code_of_a_custom_button(self):
        def response_change(model_admin, request, obj):
            obj.views += 1
            obj.save()
            return LockMixin.response_change(model_admin, request, obj)

        self.serve(inlines=[VariantInline], response_change=response_change)
        form = {**self.open_form(), **adding("Green")}
        self.client.post(self.url, form)
        with edited_by("bob", self.lamp):
            self.assertContains(self.client.post(self.url, form, follow=True), REPEAT)
        self.assertEqual(Product.objects.first().views, 1)

    def test_two_users_can_each_add_a_row(self):
        form = {**self.open_form(), "name": "Lamp"}
        for name in ("Green", "Blue"):
            self.assertNotContains(self.client.post(self.url, {**form, **adding(name)}, follow=True), REPEAT)
        self.assert_rows("Red", "Green", "Blue")

    def test_equal_row_of_another_user_is_no_repeat(self):
        form = {**self.open_form(), "name": "Lamp", **adding("Green")}
        self.client.post(self.url, form)
        self.client.force_login(User.objects.create_superuser("bob"))
        self.assertContains(self.client.post(self.url, form), STALE)
        self.assert_rows("Red", "Green")

    def test_field_that_only_a_new_row_can_edit_is_compared(self):
        class NamedOnce(ModelForm):
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.fields["name"].disabled = not self.instance._state.adding

        class ProductInline(VariantInline):
            model = Product
            form = NamedOnce
            fields = ["name", "price"]

        class MakerAdmin(LockMixin):
            inlines = [ProductInline]

        url = f"/admin/shop/maker/{self.maker.pk}/change/"
        with serving({Maker: MakerAdmin}):
            form = {**fields_in(self.client.get(url)), "product_set-TOTAL_FORMS": 3, "product_set-2-price": "5.00"}
            for name in ("Chair", "Shelf", "Shelf"):
                self.client.post(url, {**form, "product_set-2-name": name})
        self.assert_names("Lamp", "Desk", "Chair", "Shelf")

    def test_submission_with_a_further_change_is_no_repeat(self):
        form = {**self.open_form(), **adding("Green")}
        self.client.post(self.url, form)
        for change in ({"price": 2}, {"variant_set-0-name": "Blue"}, {"variant_set-0-DELETE": "on"}, adding("Green", "Green")):
            with self.subTest(change):
                self.assertContains(self.client.post(self.url, {**form, **change}), STALE)


class FileRepeatTest(ShopTest):
    def upload(self, url, form, field, content):
        return self.client.post(url, {**form, field: SimpleUploadedFile("repeat.txt", content)}, follow=True)

    def assert_leaflets(self, *contents):
        stored = []
        for product in Product.objects.exclude(leaflet=""):
            with product.leaflet as leaflet:
                stored.append(leaflet.read())
        self.assertEqual(stored, list(contents))

    def test_added_row_is_a_repeat_only_if_its_file_has_the_same_content(self):
        class ProductInline(VariantInline):
            model = Product
            fields = ["name", "leaflet"]

        class MakerAdmin(LockMixin):
            inlines = [ProductInline]

        url, field = f"/admin/shop/maker/{self.maker.pk}/change/", "product_set-2-leaflet"
        with serving({Maker: MakerAdmin}):
            form = {**fields_in(self.client.get(url)), "product_set-TOTAL_FORMS": 3, "product_set-2-name": "Chair"}
            self.assertNotContains(self.upload(url, form, field, b"One"), REPEAT)
            self.assertContains(self.upload(url, form, field, b"One"), REPEAT)
            self.assertNotContains(self.upload(url, form, field, b"Two"), REPEAT)
        self.assert_leaflets(b"One", b"Two")

    def test_upload_is_no_conflict_only_if_its_content_is_stored(self):
        form = self.open_form()
        for _ in range(2):
            self.assertNotContains(self.upload(self.url, form, "leaflet", b"One"), STALE)
        self.assertContains(self.upload(self.url, form, "leaflet", b"Two"), STALE)
        self.assert_leaflets(b"One")
        Product.objects.update(leaflet="missing.txt")
        self.assertContains(self.upload(self.url, form, "leaflet", b"One"), STALE)

    def test_clearing_is_no_conflict_only_if_no_file_is_stored(self):
        Product.objects.update(leaflet="old.txt")
        form = {**self.open_form(), "leaflet-clear": "on"}
        self.assertEqual([self.client.post(self.url, form).status_code for _ in range(2)], [302, 302])
        Product.objects.update(leaflet="new.txt")
        self.assertContains(self.client.post(self.url, form), STALE)
