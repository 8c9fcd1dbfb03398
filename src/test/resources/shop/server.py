# SPDX-License-Identifier: Apache-2.0
"""The Django project around the views of the guide. Its argument is the port. A header names the user, and may shorten the hold."""
import sys
from pathlib import Path
from types import SimpleNamespace

import django
from django.conf import settings

settings.configure(
    ROOT_URLCONF=__name__,
    ALLOWED_HOSTS=["127.0.0.1"],
    SECRET_KEY="for the test only",
    INSTALLED_APPS=["orders"],
    DATABASES={"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "shop.sqlite", "OPTIONS": {"timeout": 60}}},
    LOGGING={"version": 1, "handlers": {"stderr": {"class": "logging.StreamHandler"}}, "root": {"handlers": ["stderr"]}},
)
django.setup()

import hooks
import shop
import stock
import sale
from django.core.servers.basehttp import run
from django.core.wsgi import get_wsgi_application
from django.db import connection
from django.db.backends.signals import connection_created
from django.http import HttpResponse, JsonResponse
from django.urls import path
from orders.models import Order

HOLD_SECONDS = shop.HOLD_SECONDS


def checkout(request, order):
    request.user = SimpleNamespace(username=request.headers["user"])
    shop.HOLD_SECONDS = int(request.headers.get("seconds", HOLD_SECONDS))
    return shop.checkout(request, order)


def back(request, order):
    request.user = SimpleNamespace(username=request.headers["user"])
    return shop.back(request, order)


def hold_ended(request):
    """Both guides have a view for the webhook."""
    response = hooks.locks_hook(request)
    if response.status_code == 204:
        response = shop.hold_ended(request)
        sale.note_events(request)
    return response


def page_file(request, name):
    return HttpResponse(Path(name).read_bytes(), content_type="text/html" if name.endswith(".html") else "text/javascript")


urlpatterns = [
    path("checkout/<order>", checkout),
    path("back/<order>", back),
    path("paid/<order>", shop.paid),
    path("page/<name>", page_file),
    path("sale", sale.run),
    path("progress", lambda request: JsonResponse({"checkouts": len(sale.answers), "events": len(sale.events)})),
    path("events", lambda request: JsonResponse(list(sale.events.values()), safe=False)),
    path("hold-ended", hold_ended),
    path("restocked", lambda request: JsonResponse(sorted(stock.restocked), safe=False)),
    path("orders", lambda request: JsonResponse(dict(Order.objects.values_list("id", "state")))),
]

connection_created.connect(lambda connection, **more: connection.cursor().execute("pragma synchronous = off"), weak=False)
with connection.schema_editor() as editor:
    editor.create_model(Order)
run("127.0.0.1", int(sys.argv[1]), get_wsgi_application(), threading=True)
