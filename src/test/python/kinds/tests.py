# SPDX-License-Identifier: Apache-2.0
from django.contrib.admin import ModelAdmin
from django.contrib.auth.admin import UserAdmin
from django.contrib.auth.models import User
from shop.models import Maker, Product, Tag

from . import admins
from .comparison import Comparison
from .models import Delivery, Kit, Remark, Warranty


class KindsTest(Comparison):
    def test_admin_of_users(self):
        user = User.objects.create_user("carol")
        url = f"/admin/auth/user/{user.pk}/"
        self.assert_same({User: UserAdmin}, lambda: self.assertContains(self.submit(f"{url}change/", first_name="Carol"), "successfully"))
        self.assert_refused({User: UserAdmin}, user, lambda: self.submit(f"{url}password/", password1="new", password2="new"))

    def test_each_kind(self):
        lamp = Product.objects.create(name="Lamp", maker=Maker.objects.create(name="Acme"))
        lamp.tags.add(Tag.objects.create(name="indoor"), Tag.objects.create(name="sale"))
        lamp.variant_set.create(name="Red")
        Remark.objects.create(name="Fragile", subject=lamp)
        Warranty.objects.create(name="Two years", product=lamp)
        Kit.objects.create(name="Shelf")
        Delivery.objects.create(name="Monday")
        kinds = [kind for kind in vars(admins).values() if isinstance(kind, type) and issubclass(kind, ModelAdmin)]
        self.assertGreaterEqual(len(kinds), 30)
        for kind in kinds:
            with self.subTest(kind.__name__):
                model = getattr(kind, "model", Product)
                self.check_kind({model: kind}, model.objects.first(), getattr(kind, "edited_field", "name"))
