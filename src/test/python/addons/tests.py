# SPDX-License-Identifier: Apache-2.0
"""The admins of other packages, and what only the newest Django has."""

import reversion
from django.contrib import admin
from django.contrib.admin.options import ActionLocation
from django.core.files.uploadedfile import SimpleUploadedFile
from import_export.admin import ImportExportActionModelAdmin
from import_export.formats.base_formats import CSV
from kinds.comparison import Comparison, list_url, with_mixin
from mptt.admin import DraggableMPTTAdmin
from parler.admin import TranslatableAdmin
from polymorphic import admin as polymorphic
from reversion.admin import VersionAdmin
from reversion.models import Version
from shop.models import Maker, Product
from shop.tests.support import LIST, edited_by, fields_in
from simple_history.admin import SimpleHistoryAdmin
from treebeard.admin import TreeAdmin
from treebeard.forms import movenodeform_factory

from .models import Article, Attachment, Category, Contract, Folder, Photo, Slogan


class AddonsTest(Comparison):
    def setUp(self):
        super().setUp()
        self.lamp = Product.objects.create(name="Lamp")

    def check_write(self, admins, record, write, **result):
        """It works as usual for a lone user, and is refused while somebody else edits the record."""

        def journey():
            write()
            self.assertTrue(type(record).objects.filter(pk=record.pk, **result).exists())

        self.assert_same(admins, journey)
        self.assert_refused(admins, record, write)

    def test_action_in_the_change_form(self):
        class Actions(admin.ModelAdmin):
            actions = ["discount"]

            @admin.action(location=[ActionLocation.CHANGE_FORM])
            def discount(self, request, queryset):
                queryset.update(price=0)

        url = f"{LIST}{self.lamp.pk}/change/"
        self.check_kind({Product: Actions}, self.lamp)
        self.check_write({Product: Actions}, self.lamp, lambda: self.submit(url, **{"CHANGE_FORM-action": "discount"}), price=0)

    def test_parler(self):
        self.check_kind({Slogan: TranslatableAdmin}, Slogan.objects.create(name="Bright"))

    def test_taggit(self):
        article = Article.objects.create(name="News")
        article.labels.add("b", "a")
        self.check_kind({Article: type("Articles", (admin.ModelAdmin,), {})}, article)

    def test_polymorphic_admin(self):
        class Attachments(polymorphic.PolymorphicParentModelAdmin):
            child_models = [Photo]

        photo = Photo.objects.create(name="Front", caption="Old", product=self.lamp)
        self.check_kind({Attachment: Attachments, Photo: polymorphic.PolymorphicChildModelAdmin}, photo, "caption")

    def test_polymorphic_inline(self):
        class Photos(polymorphic.StackedPolymorphicInline.Child):
            model = Photo

        class Attachments(polymorphic.StackedPolymorphicInline):
            model = Attachment
            child_inlines = [Photos]

        class Products(polymorphic.PolymorphicInlineSupportMixin, admin.ModelAdmin):
            inlines = [Attachments]

        Photo.objects.create(name="Front", caption="Old", product=self.lamp)
        self.check_kind({Product: Products}, self.lamp, "attachment_set-0-caption")

    def test_reversion(self):
        reversion.register(Maker)
        self.addCleanup(reversion.unregister, Maker)
        with reversion.create_revision():
            maker = Maker.objects.create(name="Old")
        Maker.objects.update(name="New")
        admins, index, version = {Maker: VersionAdmin}, list_url(Maker), Version.objects.get().pk
        self.check_kind(admins, maker)
        self.check_write(admins, maker, lambda: self.submit(f"{index}{maker.pk}/history/{version}/"), name="Old")
        Maker.objects.all().delete()
        self.check_write(admins, maker, lambda: self.submit(f"{index}recover/{version}/"), name="Old")

    def test_simple_history(self):
        contract = Contract.objects.create(name="Old")
        Contract.objects.update(name="New")
        admins, url = {Contract: SimpleHistoryAdmin}, f"{list_url(Contract)}{contract.pk}/history/{contract.history.get().pk}/"
        self.check_kind(admins, contract)
        self.check_write(admins, contract, lambda: self.submit(url), name="Old")

    def test_mptt(self):
        moved, target = (Category.objects.create(name=name) for name in ("Lamps", "Home"))
        admins = {Category: DraggableMPTTAdmin}
        move = {"cmd": "move_node", "position": "last-child", "cut_item": moved.pk, "pasted_on": target.pk}
        self.check_kind(admins, moved)
        self.check_write(admins, moved, lambda: self.visit(list_url(Category), move), parent=target)

    def test_treebeard(self):
        moved, target = (Folder.add_root(name=name) for name in ("Lamps", "Home"))
        admins = {Folder: type("Folders", (TreeAdmin,), {"form": movenodeform_factory(Folder)})}
        move = {"node_id": moved.pk, "sibling_id": target.pk, "as_child": 1}
        self.check_kind(admins, moved)
        self.check_write(admins, moved, lambda: self.visit(f"{list_url(Folder)}move/", move), depth=2)

    def test_import_export(self):
        class Products(ImportExportActionModelAdmin):
            import_formats = export_formats = [CSV]
            skip_export_form_from_action = True

        def run_import():
            file = SimpleUploadedFile("products.csv", f"id,name\n,Desk\n{self.lamp.pk},Imported\n".encode())
            preview = self.client.post(f"{LIST}import/", {"import_file": file, "format": 0})
            return self.visit(f"{LIST}process_import/", fields_in(preview))

        self.check_kind({Product: Products}, self.lamp)
        self.check_write({Product: Products}, self.lamp, run_import, name="Imported")
        for locked in with_mixin({Product: Products}):
            with self.trial(locked), edited_by("bob", self.lamp):
                export = self.visit(LIST, {"action": "export_admin_action", "_selected_action": self.lamp.pk})
                self.assertEqual(export["Content-Type"], "text/csv")
