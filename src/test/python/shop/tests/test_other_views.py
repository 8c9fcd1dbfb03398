# SPDX-License-Identifier: Apache-2.0
"""Views and actions that a project adds to its admin."""

from django.contrib import admin
from django.db import connection, transaction
from django.http import HttpResponse
from django.test.utils import CaptureQueriesContext
from django.urls import include, path

from ..models import Product, Tag
from .support import LIST, TAKEN, ShopTest, edited_by, service_is_down


def with_sql(products):
    with connection.cursor() as cursor:
        cursor.execute("update shop_product set price = 7 where id = any(%s)", [[product.pk for product in products]])


@transaction.atomic
def preview(products):
    products.update(price=9)
    transaction.set_rollback(True)


WRITES = {
    "update": lambda products: products.update(price=5),
    "sql": with_sql,
    "tag": lambda products: Tag.objects.create().product_set.set(products),
    "delete": lambda products: products.delete(),
}
HARMLESS = {"read": list, "preview": preview, "count": lambda products: products.update(views=1)}


class Tools(admin.ModelAdmin):
    actions = ["report"]

    def get_urls(self):
        return [path("tools/", include([path("<name>/", self.admin_site.admin_view(self.run))])), *super().get_urls()]

    def changelist_view(self, request):
        return self.run(request, request.POST["tool"]) if "tool" in request.POST else super().changelist_view(request)

    def run(self, request, name):
        {**WRITES, **HARMLESS}[name](Product.objects.filter(**request.GET.dict()))
        self.message_user(request, "It has worked")
        return HttpResponse("Done")

    def report(self, request, queryset):
        return HttpResponse("Report")


class OtherViewsTest(ShopTest):
    def setUp(self):
        super().setUp()
        self.serve(Tools)

    def run_tool(self, name, query=""):
        return self.client.post(f"{LIST}tools/{name}/?{query}", follow=True)

    def test_write_to_a_locked_record_is_rolled_back(self):
        with edited_by("bob", self.lamp):
            for name in WRITES:
                with self.subTest(name):
                    response = self.run_tool(name)
                    self.assertContains(response, TAKEN)
                    self.assertNotContains(response, "It has worked")
            self.assertContains(self.client.post(LIST, {"tool": "update"}, HTTP_SEC_FETCH_MODE="cors"), TAKEN, status_code=403)
        self.assert_prices(1, 1)
        self.assertFalse(Tag.objects.exists())

    def test_everything_else_runs(self):
        with edited_by("bob", self.lamp), edited_by("alice", self.desk):
            for name in HARMLESS:
                self.assertContains(self.run_tool(name), "Done")
            for name in WRITES:
                self.assertContains(self.run_tool(name, "name=Desk"), "Done")
        self.assert_names("Lamp")

    def test_only_the_locked_rows_are_read(self):
        with edited_by("bob", self.lamp), edited_by("bob", Product(pk="no-number")), CaptureQueriesContext(connection) as queries:
            self.assertContains(self.run_tool("read", "name=Desk"), "Done")
        reads = [query["sql"] for query in queries if 'FROM "shop_product"' in query["sql"]]
        self.assertEqual([sql for sql in reads if "WHERE" not in sql], [])

    @service_is_down
    def test_outage_stops_only_writes(self):
        self.assertContains(self.run_tool("read"), "Done")
        self.assertContains(self.run_tool("update"), "cannot be reached")
        self.assert_prices(1, 1)
        self.serve(Tools, lock_fail_open=True)
        self.run_tool("update")
        self.assert_prices(5, 5)

    def test_anonymous_user_is_asked_to_sign_in(self):
        self.client.logout()
        self.assertContains(self.run_tool("update"), 'name="password"')

    def test_action_can_be_declared_read_only(self):
        self.serve(Tools, lock_read_only_actions=["report"])
        with edited_by("bob", self.lamp):
            self.assertContains(self.client.post(LIST, {"action": "report", "_selected_action": self.lamp.pk}), "Report")
