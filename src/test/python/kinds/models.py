# SPDX-License-Identifier: Apache-2.0
from datetime import datetime, timedelta, timezone
from uuid import UUID

from django.contrib.contenttypes.fields import GenericForeignKey
from django.db import models
from shop.models import Maker, Named, Product


class Kit(Product):
    parts = models.IntegerField(default=2)


class Remark(Named):
    content_type = models.ForeignKey("contenttypes.ContentType", models.CASCADE, db_constraint=False)
    object_id = models.IntegerField()
    subject = GenericForeignKey()


class Warranty(Named):
    product = models.OneToOneField(Product, models.CASCADE, primary_key=True)


class Joining(models.Manager):
    def get_queryset(self):
        return super().get_queryset().select_related("maker")


def new_year():
    return datetime(2030, 1, 1, microsecond=5, tzinfo=timezone.utc)


class Delivery(Named):
    """Has a manager with an outer join, and fields of many types."""

    maker = models.ForeignKey(Maker, models.SET_NULL, null=True, blank=True)
    due = models.DateTimeField(default=new_year)
    window = models.DurationField(default=timedelta(hours=2))
    parcel = models.UUIDField(default=UUID(int=1))
    route = models.JSONField(default=list, blank=True)
    notes = models.TextField(default="Ring\ntwice")
    is_paid = models.BooleanField(default=True)
    objects = Joining()

    class Meta(Named.Meta):
        base_manager_name = "objects"
