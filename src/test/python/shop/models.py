# SPDX-License-Identifier: Apache-2.0
from django.db import models


class Named(models.Model):
    name = models.CharField(max_length=100)

    class Meta:
        abstract = True
        ordering = ["pk"]

    def __str__(self):
        return self.name


class Maker(Named):
    pass


class Tag(Named):
    pass


class Product(Named):
    price = models.DecimalField(max_digits=8, decimal_places=2, default=1)
    maker = models.ForeignKey(Maker, null=True, blank=True, on_delete=models.CASCADE)
    tags = models.ManyToManyField(Tag, blank=True)
    leaflet = models.FileField(blank=True)
    views = models.IntegerField(default=0, editable=False)
    details = models.JSONField(default=dict, editable=False)


class Offer(Product):
    class Meta:
        proxy = True


class Variant(Named):
    product = models.ForeignKey(Product, on_delete=models.CASCADE)


class Document(models.Model):
    """Its keys can be any text."""

    key = models.CharField(max_length=300, primary_key=True)
    title = models.CharField(max_length=100)
    body = models.TextField(blank=True)
    views = models.IntegerField(default=0, editable=False)


class Contract(Document):
    pass
