# SPDX-License-Identifier: Apache-2.0
"""Kinds of admin that need only Django. Each is for products and is tested with their name, unless it sets `model` or `edited_field`."""

import operator
from functools import partial

from django.contrib import admin
from django.contrib.admin.views.main import ChangeList
from django.contrib.contenttypes.admin import GenericTabularInline
from django.db.models import Count
from django.forms import modelform_factory
from django.http import HttpResponse
from shop.admin import VariantInline
from shop.forms import ColourForm
from shop.models import Offer, Product

from .models import Delivery, Kit, Remark, Warranty


class Stock(admin.ModelAdmin):
    pass


class Editable(admin.ModelAdmin):
    list_display = ("id", "name")
    list_editable = ("name",)


class Fieldsets(admin.ModelAdmin):
    fieldsets = ((None, {"fields": (("name", "price"),)}), ("More", {"fields": ["tags"], "classes": ["collapse"]}))


class Widgets(admin.ModelAdmin):
    raw_id_fields = ["tags"]
    radio_fields = {"maker": admin.VERTICAL}


class Filters(Editable):
    search_fields = ["name", "tags__name"]
    list_filter = ["maker"]
    list_per_page = 1


class ReadOnlyOnceStored(admin.ModelAdmin):
    def get_readonly_fields(self, request, obj=None):
        return ["price", "views"] if obj else []


class ColumnsAsTuple(Editable):
    def get_list_display(self, request):
        return operator.add(super().get_list_display(request), ("price",))


class ColumnsWithoutSuper(Editable):
    def get_list_display(self, request):
        return ["price", "name"]


class OwnChangeList(Editable):
    def get_changelist(self, request):
        return type("Own", (ChangeList,), {"get_ordering": lambda *_: ["-pk"]})


class Aggregating(Editable):
    def get_queryset(self, request):
        return super().get_queryset(request).annotate(variants=Count("variant")).order_by("pk")

    def get_fields(self, request, obj=None):
        return ["name"] if obj and obj.variants else ["name", "price"]


class DistinctAndJoined(Editable):
    def get_queryset(self, request):
        return super().get_queryset(request).select_related("maker").prefetch_related("tags").defer("price").distinct()

    def delete_queryset(self, request, queryset):
        for product in queryset:
            product.delete()


class ChangesTheResponse(admin.ModelAdmin):
    def changeform_view(self, *args, **kwargs):
        response = super().changeform_view(*args, **kwargs)
        getattr(response, "context_data", {}).update(title="Own title")
        return response


class ListSummary(Editable):
    def changelist_view(self, request):
        return super().changelist_view(request, extra_context={"title": "Summary"})


class RendersEarly(admin.ModelAdmin):
    def render_change_form(self, request, context, **kwargs):
        return HttpResponse(super().render_change_form(request, context, **kwargs).rendered_content)


class PlainTemplate(admin.ModelAdmin):
    change_form_template = "plain_form.html"


class OnlyOwnMedia(admin.ModelAdmin):
    class Media:
        extend = False
        js = ["own.js"]


class FormWithoutSuper(admin.ModelAdmin):
    def get_form(self, request, obj=None, **kwargs):
        return modelform_factory(Product, fields=["name"])


class FormAsFunction(admin.ModelAdmin):
    fields = ["name"]

    def get_form(self, request, obj=None, **kwargs):
        return partial(super().get_form(request, obj, **kwargs), label_suffix="?")


class DisabledField(admin.ModelAdmin):
    def get_form(self, request, obj=None, **kwargs):
        form = super().get_form(request, obj, **kwargs)
        form.base_fields["price"].disabled = True
        return form


class WarnsInTheForm(admin.ModelAdmin):
    def get_form(self, request, obj=None, **kwargs):
        self.message_user(request, "Mind the price")
        return super().get_form(request, obj, **kwargs)


class WarnsAboutTheRecord(admin.ModelAdmin):
    def get_object(self, request, *args):
        self.message_user(request, "It is on sale")
        return super().get_object(request, *args)


class JsonKey(admin.ModelAdmin):
    form = ColourForm
    edited_field = "colour"


class SavesItself(Editable):
    def save_model(self, request, obj, form, change):
        obj.views += 1
        obj.save()


class SoftDeletion(admin.ModelAdmin):
    def delete_model(self, request, obj):
        self.delete_queryset(request, Product.objects.filter(pk=obj.pk))

    def delete_queryset(self, request, queryset):
        queryset.update(price=0)


class PermissionPerRecord(Editable):
    def has_change_permission(self, request, obj=None):
        return obj is None or obj.maker is not None

    def has_delete_permission(self, request, obj=None):
        return False


class OwnAction(admin.ModelAdmin):
    actions = ["rename"]

    def rename(self, request, queryset):
        self.message_user(request, f"{queryset.update(name='Renamed')} renamed")


class NoActions(Editable):
    actions = None


class Inline(admin.ModelAdmin):
    inlines = [VariantInline]
    edited_field = "variant_set-0-name"
    save_as = True


class SameInlineTwice(admin.ModelAdmin):
    inlines = [VariantInline, VariantInline]
    edited_field = "variant_set-2-0-name"


class InlineOnceStored(Inline):
    def get_inlines(self, request, obj):
        return self.inlines if obj else []


class InlineNeedsTheForm(Inline):
    class Variants(VariantInline):
        def get_queryset(self, request):
            return super().get_queryset(request).filter(product=request.product)

    inlines = [Variants]

    def get_form(self, request, obj=None, **kwargs):
        request.product = obj
        return super().get_form(request, obj, **kwargs)


class ReadOnlyInline(admin.ModelAdmin):
    inlines = [type("Log", (VariantInline,), {"has_change_permission": lambda *_: False})]


class ThroughInline(admin.ModelAdmin):
    exclude = ["tags"]
    inlines = [type("Tags", (admin.TabularInline,), {"model": Product.tags.through, "extra": 0})]


class OneToOneInline(admin.ModelAdmin):
    inlines = [type("Warranties", (admin.StackedInline,), {"model": Warranty})]
    edited_field = "warranty-0-name"


class GenericInline(admin.ModelAdmin):
    inlines = [type("Remarks", (GenericTabularInline,), {"model": Remark, "extra": 0})]
    edited_field = "kinds-remark-content_type-object_id-0-name"


class ProxyModel(Editable):
    model = Offer


class ChildModel(Editable):
    model = Kit


class JoiningManager(Editable):
    model = Delivery
