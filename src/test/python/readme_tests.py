# SPDX-License-Identifier: Apache-2.0
"""The tests of a new project that has only the code of the package's README. ReleaseSuite copies this file into it."""

import json
from urllib.request import Request, urlopen

from django.conf import settings
from django.contrib.auth.models import User
from django.test import TestCase

from .models import Product


class ReadmeTest(TestCase):
    def test_product_that_alice_has_locked_is_not_deleted_by_bob(self) -> None:
        product = Product.objects.create()
        page = f"/admin/shop/product/{product.pk}"
        self.client.force_login(User.objects.create_superuser("alice"))
        token = self.client.get(f"{page}/lock-token/").content.decode()
        lease = json.dumps({"lockName": str(product.pk), "seconds": 300, "create": True}).encode()
        headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
        urlopen(Request(f"{settings.RTM_LOCKS_URL}/v1/channels/shop.product/leases", lease, headers)).close()

        self.client.force_login(User.objects.create_superuser("bob"))
        response = self.client.post(f"{page}/delete/", {"post": "yes"}, follow=True)

        self.assertIn("alice is editing", response.content.decode())
        self.assertTrue(Product.objects.exists())
