# SPDX-License-Identifier: Apache-2.0
"""Which changes make a form stale."""

import time
from uuid import uuid4

from django import forms
from django.contrib import admin
from django.db import connection
from django.http import HttpResponse
from django.test import RequestFactory, override_settings
from django.test.utils import CaptureQueriesContext
from django.utils import timezone
from rtm_locks import lock_form
from rtm_locks.admin import LockMixin

from ..admin import VariantInline
from ..forms import ColourForm
from ..models import Document, Maker, Product, Variant
from .support import LIST, REPEAT, STALE, ShopTest, edited_by, fields_in


def paint():
    Product.objects.update(details={"colour": str(uuid4())})


class ChangingForm(ColourForm):
    second = forms.IntegerField(initial=lambda: int(time.time()))
    nonce = forms.UUIDField()
    reviewed = forms.DateTimeField()

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.initial.update(nonce=uuid4(), name=str(uuid4()), reviewed=timezone.now().replace(microsecond=0))


class EagerForm(forms.ModelForm):
    """It is validated before the inlines exist, as every form is in Django 3.2."""

    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        self.is_valid()


class LaggingReplica:
    def db_for_read(self, model, **_):
        return "other" if model is Document else None

    def db_for_write(self, model, **_):
        return "default"


class AdminVersionTest(ShopTest):
    databases = {"default", "other"}

    def assert_stale_after(self, change):
        form = self.open_form()
        change()
        self.assertContains(self.client.post(self.url, form), STALE)

    def assert_saved_after(self, change):
        form = self.open_form()
        change()
        self.assertEqual(self.client.post(self.url, form).status_code, 302)

    def test_field_that_is_no_column_counts(self):
        self.serve(form=ColourForm)
        self.assert_stale_after(paint)
        self.assert_saved_after(lambda: Product.objects.update(details={**Product.objects.first().details, "size": 2}))

    def test_values_that_differ_on_every_request_do_not_count(self):
        self.serve(form=ChangingForm)
        self.assert_saved_after(lambda: time.sleep(1))
        self.assert_stale_after(lambda: Product.objects.update(name="By a job"))

    def test_ignored_field_does_not_count(self):
        self.serve(form=ColourForm, lock_ignored_fields=["colour"])
        self.assert_saved_after(paint)

    def test_read_only_inline_does_not_count(self):
        for options in ({"readonly_fields": ["name"]}, {"has_change_permission": lambda *_: False}):
            with self.subTest(list(options)):
                self.serve(inlines=[type("Log", (VariantInline,), options)])
                self.assert_saved_after(lambda: self.lamp.variant_set.update(name=str(uuid4())))

    def test_inline_counts_if_the_form_is_validated_first(self):
        self.serve(form=EagerForm, inlines=[VariantInline])
        form = {**self.open_form(), "name": "Lamp"}
        Variant.objects.update(name="Blue")
        self.assertContains(self.client.post(self.url, form), STALE)
        self.assertEqual(Variant.objects.get().name, "Blue")

    def test_nested_inline_counts(self):
        """The rows have the attributes that django-nested-admin gives them."""

        class Nesting(admin.ModelAdmin):
            def _create_formsets(self, request, obj, change):
                formsets, inlines = super()._create_formsets(request, obj, change)
                nested = forms.modelformset_factory(Document, fields=["title"])(request.POST or None)
                formsets[0][0].nested_formsets, formsets[0][0].nested_inlines = [nested], inlines
                return formsets, inlines

        document = Document.objects.create(key="manual")
        self.serve(Nesting, inlines=[VariantInline])
        self.assert_stale_after(lambda: Document.objects.update(title="New"))
        row = {"form-TOTAL_FORMS": 1, "form-INITIAL_FORMS": 1, "form-0-key": "manual", "form-0-title": "By Alice"}
        with edited_by("bob", document):
            self.assertContains(self.client.post(self.url, {**self.open_form(), **row}), "bob is editing")

    def test_admin_can_add_values(self):
        self.serve(get_lock_values=lambda self, request, obj: [*LockMixin.get_lock_values(self, request, obj), obj.views])
        self.assert_stale_after(lambda: Product.objects.update(views=1))
        self.assert_stale_after(lambda: Product.objects.update(price=2))
        self.assert_saved_after(paint)

    def test_added_value_refuses_even_a_submission_of_the_stored_values(self):
        self.serve(get_lock_values=lambda self, request, obj: [*LockMixin.get_lock_values(self, request, obj), obj.views])
        self.assert_stale_after(lambda: Product.objects.update(name="By Alice", views=1))

    def test_save_is_not_compared_with_a_cached_record(self):
        cached = Product.objects.first()
        self.serve(get_object=lambda *_: cached)
        self.assert_stale_after(lambda: Product.objects.update(price=2))

    @override_settings(DATABASE_ROUTERS=[LaggingReplica()])
    def test_save_is_not_compared_with_a_replica(self):
        for database, title in (("default", "New"), ("other", "Old")):
            Document.objects.using(database).create(key="minutes", title=title)
        url = "/admin/shop/document/minutes/change/"
        self.assertContains(self.client.post(url, fields_in(self.client.get(url))), STALE)


class ListVersionTest(ShopTest):
    """The list has an editable field that is no column."""

    def open_list(self, **options):
        class RowForm(ColourForm):
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.initial["colour"] = self.instance.details.get("colour")

        columns = {"list_display": ["id", "name", "colour"], "list_editable": ["name"], "colour": lambda *_: ""}
        self.serve(get_changelist_form=lambda *_: RowForm, **columns, **options)
        return {**fields_in(self.client.get(LIST)), "_save": "1"}

    def assert_colours(self, *colours):
        self.assertEqual([product.details.get("colour") for product in Product.objects.all()], list(colours))

    def test_stale_list_does_not_overwrite_the_field(self):
        form = self.open_list()
        self.client.post(LIST, {**form, "form-0-colour": "red"})
        for edits in ({"form-0-colour": "blue"}, {"form-1-name": "Table"}):
            with self.subTest(edits):
                response = self.client.post(LIST, {**form, **edits})
                self.assert_colours("red", None)
                self.assertContains(response, STALE)

    def test_stale_row_is_skipped_only_if_the_user_has_not_changed_the_field(self):
        form = self.open_list()
        Product.objects.filter(pk=self.lamp.pk).update(name="Light")
        self.assertContains(self.client.post(LIST, {**form, "form-0-colour": "blue"}), STALE)
        self.client.post(LIST, {**form, "form-1-colour": "blue"})
        self.assert_names("Light", "Desk")
        self.assert_colours(None, "blue")

    def test_ignored_field_does_not_count(self):
        form = self.open_list(lock_ignored_fields=["colour"])
        paint()
        self.client.post(LIST, {**form, "form-0-name": "Light"})
        self.assert_names("Light", "Desk")


class ListFormsTest(ShopTest):
    """The version needs forms of its own, which must not affect those of the list."""

    def open_list(self, row_form, column, **options):
        columns = {"list_display": ["id", column, "colour"], "list_editable": [column], "colour": lambda *_: ""}
        self.serve(get_changelist_form=lambda *_: row_form, **columns, **options)
        return {**fields_in(self.client.get(LIST)), "_save": "1"}

    def test_form_may_convert_a_column_of_its_record(self):
        class CentsForm(forms.ModelForm):
            def __init__(self, *args, instance, **kwargs):
                instance.price *= 100
                super().__init__(*args, instance=instance, **kwargs)

            def clean_price(self):
                return self.cleaned_data["price"] / 100

        form = self.open_list(CentsForm, "price")
        self.assertEqual(form["form-0-price"], "100.00")
        self.client.post(LIST, {**form, "form-0-price": "300"})
        self.assert_prices(3, 1)

    def test_form_may_take_a_key_out_of_a_json_column(self):
        class TakingForm(ColourForm):
            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.initial["colour"] = self.instance.details.pop("colour", None)

        Product.objects.update(details={"colour": "red"})
        self.client.post(LIST, {**self.open_list(TakingForm, "name"), "form-0-name": "Light"})
        self.assertEqual(Product.objects.get(name="Light").details, {"colour": "red"})

    def test_subclass_of_the_formset_may_set_the_arguments_of_its_forms(self):
        def get_formset(model_admin, request):
            class FormSetWithUser(LockMixin.get_changelist_formset(model_admin, request)):
                def __init__(self, *args, **kwargs):
                    super().__init__(*args, **kwargs)
                    self.form_kwargs["user"] = request.user

            return FormSetWithUser

        form = self.open_list(FormWithUser, "name", get_changelist_formset=get_formset)
        self.client.post(LIST, {**form, "form-0-colour": "red"})
        self.assertContains(self.client.post(LIST, {**form, "form-0-colour": "blue"}), STALE)
        self.assertEqual(Product.objects.first().details, {"colour": "red"})


class EagerFormSet(forms.BaseModelFormSet):
    def __init__(self, *args, **kwargs):
        super().__init__(*args, **kwargs)
        for form in self.forms:
            form.fields["note"] = forms.CharField(required=False)


class EagerListTest(ShopTest):
    """The list has a formset whose `__init__` builds its forms, and adds a field to them."""

    def setUp(self):
        super().setUp()
        self.serve(
            list_display=["id", "name"],
            list_editable=["name"],
            get_changelist_formset=lambda self, request: LockMixin.get_changelist_formset(self, request, formset=EagerFormSet),
        )
        self.form = {**fields_in(self.client.get(LIST)), "_save": "1"}

    def test_rows_are_locked_before_they_are_read(self):
        with CaptureQueriesContext(connection) as queries:
            self.client.post(LIST, {**self.form, "form-0-name": "Light"})
        self.assert_names("Light", "Desk")
        # The first query finds the rows, the second locks them, and the third reads them for the forms.
        is_locking = ["FOR NO KEY UPDATE" in query["sql"] for query in queries if '"shop_product"."id" IN' in query["sql"]]
        self.assertEqual(is_locking, [False, True, False])
        self.assertContains(self.client.post(LIST, {**self.form, "form-0-name": "Bulb"}), STALE)

    def test_change_of_the_added_field_in_a_stale_row_is_not_dropped(self):
        Product.objects.filter(pk=self.lamp.pk).update(name="Light")
        with self.assertLogs("rtm_locks") as log:
            self.assertContains(self.client.post(LIST, {**self.form, "form-0-note": "Fragile"}), STALE)
        self.assertIn("leaves out note.", log.output[0])


class FormWithUser(ColourForm):
    def __init__(self, *args, user, **kwargs):
        super().__init__(*args, **kwargs)


class PlainFormVersionTest(ShopTest):
    def errors_after(self, change, make_form, fields=None, **options):
        def view(request):
            request.user = self.alice
            form = make_form(request.POST or None, instance=Product.objects.first())
            return form, lock_form(request, form, **options)

        _, lock = view(RequestFactory().get("/"))
        change()
        form, _ = view(RequestFactory().post("/", {**(fields or {}), "lock_version": lock.version}))
        return " ".join(form.non_field_errors())

    def test_only_stored_values_count(self):
        self.assertIn(STALE, self.errors_after(paint, ChangingForm))
        self.assertEqual(self.errors_after(lambda: None, ChangingForm), "")

    def test_ignored_field_does_not_count(self):
        self.assertEqual(self.errors_after(paint, ColourForm, ignored_fields=["colour"]), "")

    def test_form_with_more_arguments_needs_build(self):
        def make_form(data, instance):
            return FormWithUser(data, instance=instance, user=self.alice)

        self.assertIn(STALE, self.errors_after(paint, make_form, build=lambda record: make_form(None, record)))
        with self.assertLogs("rtm_locks") as log:
            self.assertEqual(self.errors_after(lambda: None, make_form), "")
        self.assertIn("leaves out colour. Pass `build`", log.output[0])

    def test_field_that_an_argument_enables_is_not_overwritten(self):
        class PriceForm(forms.ModelForm):
            class Meta:
                model = Product
                fields = ["name", "price"]

            def __init__(self, *args, is_manager=False, **kwargs):
                super().__init__(*args, **kwargs)
                self.fields["price"].disabled = not is_manager

        def make_form(data, instance):
            return PriceForm(data, instance=instance, is_manager=True)

        errors = self.errors_after(lambda: Product.objects.update(price=2), make_form, {"name": "Lamp", "price": "1.00"})
        self.assertIn(STALE, errors)


class FormsetVersionTest(ShopTest):
    formset = forms.BaseInlineFormSet

    def view(self, data=None, prepare=lambda rows: None, **options):
        request = RequestFactory().post("/", data) if data else RequestFactory().get("/")
        request.user = self.alice
        lamp = Product.objects.first()
        form = forms.modelform_factory(Product, fields=["name"])(data, instance=lamp, prefix="own")
        row_forms = forms.inlineformset_factory(Product, Variant, formset=self.formset, fields=["name"], extra=1)
        rows = row_forms(data, instance=lamp, prefix="rows")
        prepare(rows)
        lock = self.lock = lock_form(request, form, formsets=[rows], **options)
        if form.is_valid() and rows.is_valid():
            form.save()
            rows.save()
        return fields_in(HttpResponse(f"{lock.version_field}{form}{rows}")), " ".join(form.non_field_errors())

    def errors_after(self, change, edits):
        fields, _ = self.view()
        change()
        return self.view({**fields, **edits})[1]

    def test_changed_row_makes_the_form_stale(self):
        self.assertIn(STALE, self.errors_after(lambda: Variant.objects.update(name="Blue"), {"own-name": "By Alice"}))
        self.assertEqual(Variant.objects.get().name, "Blue")

    def test_formset_may_choose_its_rows(self):
        for name, choose in {"slice": lambda rows: rows.order_by("-pk")[:5], "list": list}.items():

            class Chosen(forms.BaseInlineFormSet):
                def get_queryset(self, choose=choose):
                    return choose(super().get_queryset())

            with self.subTest(name):
                self.formset = Chosen
                self.assertEqual(self.errors_after(lambda: None, {"rows-0-name": name}), "")
                self.assertIn(STALE, self.errors_after(lambda: Variant.objects.update(name="Blue"), {"own-name": "By Alice"}))

    def test_formset_that_is_not_passed_is_logged(self):
        Document.objects.create(key="minutes")
        with self.assertLogs("rtm_locks") as log:
            self.client.post("/documents/minutes", {"lock_version": "", "rows-TOTAL_FORMS": 1})
        self.assertIn("Pass `formsets`", log.output[0])

    def test_new_row_is_no_conflict(self):
        self.assertEqual(self.errors_after(lambda: self.lamp.variant_set.create(name="Green"), {"rows-0-name": "Blue"}), "")
        self.assertEqual([variant.name for variant in Variant.objects.all()], ["Blue", "Green"])

    def test_repeated_submission_is_no_conflict(self):
        data = {**self.view()[0], "own-name": "By Alice", "rows-0-name": "Blue"}
        self.assertEqual([self.view(data)[1] for _ in range(2)], ["", ""])

    def test_repeat_that_adds_or_deletes_a_row_is_not_saved_again(self):
        for edits, names in (
            ({"rows-1-name": "Green"}, ["Red", "Green"]),
            ({"own-name": "By Alice", "rows-2-name": "Green"}, ["Red", "Green", "Green"]),
            ({"rows-0-DELETE": "on"}, ["Green", "Green"]),
        ):
            with self.subTest(edits):
                data = {**self.view()[0], **edits}
                self.assertEqual([(self.view(data)[1], self.lock.is_repeat) for _ in range(2)], [("", False), (REPEAT, True)])
                self.assertEqual([variant.name for variant in Variant.objects.all()], names)

    def test_change_of_an_ignored_field_is_no_repeat(self):
        data = {**self.view(ignored_fields=["name"])[0], "own-name": "By Alice", "rows-0-DELETE": "on"}
        Variant.objects.all().delete()
        self.assertEqual(self.view(data, ignored_fields=["name"])[1], "")
        self.assert_names("By Alice", "Desk")

    def test_two_users_can_each_add_a_row(self):
        fields, _ = self.view()
        self.assertEqual([self.view({**fields, "rows-1-name": name})[1] for name in ("Green", "Blue")], ["", ""])
        self.assertEqual(Variant.objects.count(), 3)

    def test_field_that_the_view_adds_to_rows_is_logged(self):
        def add_fields(rows):
            for row in rows:
                row.fields.update(stock=forms.IntegerField(initial=3), notify=forms.BooleanField(required=False))

        with self.assertLogs("rtm_locks") as log:
            self.view(prepare=add_fields)
        self.assertIn("FormSet leaves out stock.", log.output[0])

    def test_row_that_somebody_edits_elsewhere_cannot_be_changed(self):
        with edited_by("bob", self.red):
            self.assertIn("bob is editing", self.errors_after(lambda: None, {"rows-0-name": "Blue"}))
            self.assertEqual(self.errors_after(lambda: None, {"own-name": "By Alice"}), "")

    def test_row_cannot_be_deleted_with_a_record_that_somebody_edits(self):
        def view(request):
            request.user = self.alice
            form = forms.modelform_factory(Maker, fields=["name"])(request.POST or None, instance=self.maker)
            rows = forms.inlineformset_factory(Maker, Product, fields=["name"], extra=0)(request.POST or None, instance=self.maker)
            return HttpResponse(f"{lock_form(request, form, formsets=[rows]).version_field}{form}{rows}")

        fields = fields_in(view(RequestFactory().get("/")))
        with edited_by("bob", self.red):
            self.assertContains(view(RequestFactory().post("/", {**fields, "product_set-0-DELETE": "on"})), "bob is editing")
            for edits in ({"product_set-0-name": "Light"}, {"product_set-1-DELETE": "on"}):
                self.assertNotContains(view(RequestFactory().post("/", {**fields, **edits})), "errorlist")
