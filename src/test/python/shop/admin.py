# SPDX-License-Identifier: Apache-2.0
from django.contrib import admin
from django.http import HttpResponse
from rtm_locks.admin import LockMixin

from .models import Document, Maker, Offer, Product, Variant


class VariantInline(admin.TabularInline):
    model = Variant
    extra = 0


@admin.register(Product)
class ProductAdmin(LockMixin, admin.ModelAdmin):
    inlines = [VariantInline]
    autocomplete_fields = ["maker"]
    filter_horizontal = ["tags"]
    list_display = ["name", "price"]
    list_editable = ["price"]
    actions = ["give_away", "export"]
    save_as = True

    def give_away(self, request, queryset):
        queryset.update(price=0)

    @admin.action(permissions=["view"])
    def export(self, request, queryset):
        return HttpResponse(", ".join(product.name for product in queryset))


@admin.register(Offer)
class OfferAdmin(LockMixin, admin.ModelAdmin):
    fields = ["name"]
    lock_on_edit = True
    lock_fail_open = True


@admin.register(Maker)
class MakerAdmin(LockMixin, admin.ModelAdmin):
    search_fields = ["name"]
    change_form_template = "rename.html"


admin.site.register(Document, LockMixin)
