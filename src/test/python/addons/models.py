# SPDX-License-Identifier: Apache-2.0
from django.db import models
from mptt.models import MPTTModel, TreeForeignKey
from parler.models import TranslatableModel, TranslatedFields
from polymorphic.models import PolymorphicModel
from shop.models import Named, Product
from simple_history.models import HistoricalRecords
from taggit.managers import TaggableManager
from treebeard.mp_tree import MP_Node


class Slogan(TranslatableModel):
    translations = TranslatedFields(name=models.CharField(max_length=100))


class Attachment(PolymorphicModel, Named):
    product = models.ForeignKey(Product, models.CASCADE)


class Photo(Attachment):
    caption = models.CharField(max_length=100)


class Contract(Named):
    history = HistoricalRecords(user_db_constraint=False)


class Article(Named):
    labels = TaggableManager(blank=True)


class Category(MPTTModel, Named):
    parent = TreeForeignKey("self", models.CASCADE, null=True, blank=True)


class Folder(MP_Node, Named):
    pass
