# SPDX-License-Identifier: Apache-2.0
"""Serves the shop with one product. Prints its port, and ends with its input."""

import os
import sys
import threading

from django.contrib.staticfiles.handlers import StaticFilesHandler
from django.core.management import call_command
from django.core.servers.basehttp import ThreadedWSGIServer, WSGIRequestHandler
from django.core.wsgi import get_wsgi_application


def fill():
    from django.contrib.auth.models import User
    from shop.models import Maker, Product, Tag

    call_command("migrate", run_syncdb=True, verbosity=0)
    for name in ("alice", "bob"):
        User.objects.create_superuser(name)
    makers = [Maker.objects.create(name=name) for name in ("Acme", "Brightly")]
    tags = [Tag.objects.create(name=name) for name in ("indoor", "outdoor", "sale")]
    for name in ("Lamp", "Desk"):
        product = Product.objects.create(name=name, maker=makers[0])
        product.tags.add(tags[0])
        product.variant_set.create(name="Red")


server = ThreadedWSGIServer(("127.0.0.1", 0), WSGIRequestHandler)
server.set_app(StaticFilesHandler(get_wsgi_application()))
fill()
threading.Thread(target=server.serve_forever, daemon=True).start()
print(server.server_port, flush=True)
sys.stdin.read()
os._exit(0)
