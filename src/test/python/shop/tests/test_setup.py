# SPDX-License-Identifier: Apache-2.0
"""Settings, translations, and the reports about what cannot be guarded."""

import gettext
import re
import socket
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Thread
from unittest.mock import patch
from urllib.request import urlopen

import rtm_locks
from asgiref.sync import markcoroutinefunction
from django.conf import settings
from django.contrib import admin
from django.contrib.staticfiles.storage import ManifestStaticFilesStorage
from django.core.checks import run_checks
from django.core.files.storage import FileSystemStorage
from django.db import models
from django.forms import CharField, ModelForm, modelform_factory
from django.test import override_settings
from django.test.utils import isolate_apps
from django.urls import path
from rtm_locks.admin import LockMixin
from rtm_locks.texts import FORM_TEXTS, OWNER_TEXTS

from ..admin import ProductAdmin
from ..models import Document, Offer, Product
from .support import LIST, ShopTest, edited_by, fields_in, lock_in


class SettingsTest(ShopTest):
    @override_settings(RTM_LOCKS_ENABLED=False)
    def test_disabled_package_needs_no_service_and_no_version(self):
        del settings.RTM_LOCKS_URL, settings.RTM_LOCKS_SECRET
        Document.objects.create(key="minutes")
        for url in (LIST, self.url, f"{LIST}{self.lamp.pk}/delete/", "/documents/minutes"):
            self.assertNotContains(self.client.get(url), "rtm_locks")
        self.assertNotIn("lock_version", self.open_form())
        self.client.post(self.url, self.open_form())
        self.client.post(LIST, {"action": "give_away", "_selected_action": self.lamp.pk})
        self.client.post(LIST, {**fields_in(self.client.get(LIST)), "form-1-price": 2, "_save": "1"})
        self.assert_prices(0, 2)
        self.client.post(f"{LIST}{self.desk.pk}/delete/", {"post": "yes"})
        self.assert_names("By Alice")
        self.assertEqual(self.client.post("/documents/minutes", {"title": "New"}).status_code, 302)
        self.assertEqual(run_checks(), [])
        self.assertIn("rtm_locks.W001", [message.id for message in run_checks(include_deployment_checks=True)])

    @patch.object(ProductAdmin, "lock_fail_open", True)
    def test_save_waits_once_for_a_frozen_service(self):
        def save_model(_, request, obj, *args):
            rtm_locks.check_not_locked(request, [self.maker], fail_open=True)
            obj.save()

        with socket.create_server(("127.0.0.1", 0)) as frozen, patch.object(ProductAdmin, "save_model", save_model):
            address = f"http://127.0.0.1:{frozen.getsockname()[1]}"
            with override_settings(RTM_LOCKS_INTERNAL_URL=address), patch("rtm_locks.service.urlopen", wraps=urlopen) as requests:
                self.client.post(self.url, {**self.open_form(), "variant_set-0-name": "Blue"})
        self.assert_names("By Alice", "Desk")
        self.assertEqual([call.kwargs["timeout"] for call in requests.mock_calls], [2])

    @patch.object(ProductAdmin, "lock_fail_open", True)
    def test_error_response_that_breaks_off_is_an_outage(self):
        class Proxy(BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(b"HTTP/1.1 502 Bad Gateway\r\nTransfer-Encoding: chunked\r\n\r\n")

        with HTTPServer(("127.0.0.1", 0), Proxy) as proxy:
            Thread(target=proxy.handle_request, daemon=True).start()
            with override_settings(RTM_LOCKS_INTERNAL_URL=f"http://127.0.0.1:{proxy.server_port}"):
                self.client.post(self.url, self.open_form())
        self.assert_names("By Alice", "Desk")

    def test_request_names_the_package_as_its_user_agent(self):
        with patch("rtm_locks.service.urlopen", wraps=urlopen) as requests:
            self.client.post(self.url, self.open_form())
        self.assertEqual({call.args[0].get_header("User-agent") for call in requests.mock_calls}, {"rtm-locks-django"})

    def test_line_break_is_not_part_of_the_secret(self):
        with override_settings(RTM_LOCKS_SECRET=f"{settings.RTM_LOCKS_SECRET}\r\n"):
            self.client.post(self.url, self.open_form())
        self.assert_names("By Alice", "Desk")

    @override_settings(RTM_LOCKS_INTERNAL_URL=None)
    def test_internal_url_may_come_from_an_unset_variable(self):
        self.client.post(self.url, self.open_form())
        self.assert_names("By Alice", "Desk")

    def test_storage_that_rewrites_imports_accepts_the_static_files(self):
        class Storage(ManifestStaticFilesStorage):
            support_js_module_import_aggregation = True

        package = FileSystemStorage(Path(rtm_locks.__file__).parent / "static")
        files = {f"rtm_locks/{name}": (package, f"rtm_locks/{name}") for name in package.listdir("rtm_locks")[1]}
        with TemporaryDirectory() as folder:
            self.assertEqual({result for _, _, result in Storage(location=folder).post_process(files)}, {True})


class ReportTest(ShopTest):
    def test_missing_version_and_missing_script_are_logged(self):
        with self.assertLogs("rtm_locks") as log:
            self.assertContains(self.client.post(f"/admin/shop/offer/{self.lamp.pk}/change/", {"name": "New"}), "has sent no version")
            self.client.post(self.url, {**self.open_form(), "lock_ticket": ""})
            self.client.post(self.url, self.open_form())
            self.client.post(f"{LIST}{self.lamp.pk}/delete/", {"post": "yes"})
        without_version, without_script, deletion = log.output
        self.assertIn("delete/ took no lock", deletion)
        self.assertIn("RTM_LOCKS_ENABLED = False", without_version)
        self.assertIn("took no lock. Render {{ media }}", without_script)

    def test_list_with_a_formset_of_its_own_obeys_locks_and_is_logged(self):
        self.serve(list_display=["name", "price"], list_editable=["price"], get_changelist_formset=admin.ModelAdmin.get_changelist_formset)
        form = {**fields_in(self.client.get(LIST)), "form-0-price": 2, "_save": "1"}
        with edited_by("bob", self.lamp):
            self.assertEqual(self.client.post(LIST, form).status_code, 403)
        with self.assertLogs("rtm_locks") as log:
            self.client.post(LIST, form)
        self.assertIn("without comparing its version", log.output[0])

    def test_save_that_bypasses_the_form_hooks_is_rolled_back(self):
        self.serve(get_form=lambda *_, **__: modelform_factory(Product, fields=["name"]), save_form=admin.ModelAdmin.save_form)
        with edited_by("bob", self.lamp):
            self.assertEqual(self.client.post(self.url, self.open_form()).status_code, 403)
        self.assert_names("Lamp", "Desk")

    def test_initial_value_that_keeps_changing_is_logged(self):
        class Stamped(ModelForm):
            stamp = CharField()

        self.serve(form=Stamped)
        with self.assertLogs("rtm_locks") as log:
            # Three of these fall into the same minute.
            for second in range(5):
                Stamped.declared_fields["stamp"].initial = second
                self.open_form()
        self.assertRegex(log.output[0], "shop.Product.stamp keeps changing.*lock_ignored_fields")

    def test_initial_value_that_users_save_is_not_logged(self):
        class Derived(ModelForm):
            title = CharField()

            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.initial["title"] = self.instance.name.upper()

        self.serve(form=Derived)
        with patch("rtm_locks.form_values.logger") as logger:
            for number in range(5):
                self.lamp.name = f"Lamp {number}"
                self.lamp.save()
                self.open_form()
        logger.warning.assert_not_called()

    def test_asynchronous_view_is_logged(self):
        async def view(request):
            pass

        # This is what `as_view` returns for an asynchronous class.
        marked = markcoroutinefunction(lambda request: view(request))
        for callback in (view, marked):
            with self.subTest(callback.__name__):
                with self.assertLogs("rtm_locks") as log:
                    self.serve(get_urls=lambda _, callback=callback: [path("live/", callback)])
                self.assertIn("'live/'", log.output[0])

    @isolate_apps("shop")
    def test_system_checks(self):
        class Counted(models.Model):
            lock_version = models.IntegerField()

        def problems_of(model):
            return [message.id for message in LockMixin(model, site).check()]

        site = self.serve()
        self.assertEqual(problems_of(Counted), ["rtm_locks.W003"])
        with self.modify_settings(INSTALLED_APPS={"remove": "rtm_locks"}):
            self.assertEqual(problems_of(Product), ["rtm_locks.E003"])
        site.register(Offer)
        self.assertEqual(problems_of(Product), ["rtm_locks.W002"])


class TranslationTest(ShopTest):
    def test_pages_and_refusals_have_the_language_of_the_user(self):
        self.client.defaults["HTTP_ACCEPT_LANGUAGE"] = "de"
        self.assertEqual(lock_in(self.client.get(self.url))["text-take-over"], "Übernehmen")
        self.assertContains(self.client.get(LIST), 'text-owner="{name} bearbeitet gerade"')
        with edited_by("bob", self.lamp):
            self.assertContains(self.client.post(self.url, self.open_form()), "bob bearbeitet „Lamp“")

    def test_package_has_every_text_of_the_elements(self):
        with urlopen(f"{settings.RTM_LOCKS_URL}/sdk/elements/texts.js") as response:
            texts = re.findall(r'^  (\w+): "(.+)",$', response.read().decode(), re.MULTILINE)
        known = {**FORM_TEXTS, **OWNER_TEXTS}
        self.assertIn(("takeOver", "Take over"), texts)
        self.assertEqual([name for name, text in texts if known.get(re.sub("([A-Z])", r"-\1", name).lower()) != text], [])

    def test_german_catalogue_is_complete_and_compiled(self):
        package = Path(rtm_locks.__file__).parent
        code = "".join(file.read_text("utf-8") for file in package.rglob("*.py"))
        source = dict(re.findall(r'msgid "(.+)"\nmsgstr "(.+)"', (package / "locale/de/LC_MESSAGES/django.po").read_text("utf-8")))
        compiled = gettext.translation("django", package / "locale", ["de"])
        self.assertEqual({text: compiled.gettext(text) for text in re.findall(r'gettext(?:_noop)?\(\s*"(.+?)"', code)}, source)
        for pair in source.items():
            self.assertEqual(*(sorted(re.findall(r"\{\w+}|%\S*?s", text)) for text in pair))
