# SPDX-License-Identifier: Apache-2.0
"""The lock and the version of a record. Both are derived from what the model already has."""

from __future__ import annotations

import hashlib
import json
import re
from contextlib import suppress
from copy import copy, deepcopy
from datetime import datetime, timezone
from typing import TYPE_CHECKING

from django.contrib.admin.utils import NestedObjects
from django.core.exceptions import ObjectDoesNotExist, ValidationError
from django.db import connections, router
from django.db.models import BigIntegerField, QuerySet
from django.utils.crypto import salted_hmac

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator

    from django.db.models import Field, Model

PLAIN_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]{0,99}")
HASHED_NAME = re.compile(r"[0-9a-f]{64}")


def _tables_of(model: type[Model]) -> list[type[Model]]:
    return [*reversed(model._meta.concrete_model._meta.get_parent_list()), model._meta.concrete_model]


def root_of(model: type[Model]) -> type[Model]:
    """The model whose locks this model uses.

    A proxy shares the locks of its concrete model. A child model shares the locks of the parent from which it has its primary key, and of
    no other parent, because that key names the lock.
    """
    root: type[Model] = model._meta.concrete_model
    link = root._meta.pk.remote_field
    return root_of(link.model) if link and link.parent_link else root


def channel_of(model: type[Model]) -> str:
    return str(root_of(model)._meta.label_lower)


def lock_name_of(pk: object) -> str:
    """The name of a record's lock: its primary key, or a hash if the key could be an illegal name or act as a wildcard in a token."""
    text = str(pk)
    return text if PLAIN_NAME.fullmatch(text) else hashlib.sha256(text.encode()).hexdigest()


def keys_of(records: QuerySet) -> Iterator[object]:
    """The primary keys, read in chunks. Django 5 and later need an explicit chunk size if the queryset has `prefetch_related`."""
    yield from records.values_list("pk", flat=True).iterator(chunk_size=2000)


def keys_named(records: QuerySet, names: Collection[str]) -> list[object]:
    """The primary keys of the records that have these lock names.

    All keys are scanned only if a name cannot be looked up, or if the queryset cannot be filtered without changing its meaning.
    """
    if _can_be_filtered(records) and not any(map(HASHED_NAME.fullmatch, names)):
        candidates = []
        for name in names:
            with suppress(ValidationError):
                candidates.append(records.model._meta.pk.to_python(name))
        # A lock can have any number as its name, and SQLite fails on one that does not fit into its integers.
        if not any(isinstance(pk, int) and pk > BigIntegerField.MAX_BIGINT for pk in candidates):
            records = records.filter(pk__in=candidates)
    return [pk for pk in keys_of(records) if lock_name_of(pk) in names]


def _can_be_filtered(records: QuerySet) -> bool:
    query = records.query
    # A further filter would change the rows that a window function sees. Django 3.2 lacks the attribute for some conditions.
    has_window_filter = getattr(query.where, "contains_over_clause", False)
    return not (query.is_sliced or query.combinator or query.distinct_fields or has_window_filter)


def values_of(record: Model, names: Collection[str]) -> list[object]:
    """The values of the named fields, in a form that is the same in every process."""
    columns = [field for field in record._meta.concrete_fields if field.name in names]
    relations = [field for field in record._meta.many_to_many if field.name in names]
    return [
        str(record.pk),
        *(_value_of(record, field) for field in columns),
        *(sorted(str(other.pk) for other in getattr(record, field.name).using(record._state.db)) for field in relations),
    ]


def _value_of(record: Model, field: Field) -> object:
    value = field.value_from_object(record)
    if isinstance(value, datetime) and value.tzinfo:
        return value.astimezone(timezone.utc).isoformat()
    return None if value is None else field.value_to_string(record)


def version_of(values: list[object]) -> str:
    """Hashes the values into a version. The hash is keyed with Django's secret key, so that it reveals nothing about them."""
    return str(salted_hmac("rtm_locks.version", json.dumps(values, sort_keys=True, default=str), algorithm="sha256").hexdigest()[:32])


def database_of(record: Model) -> str:
    return str(router.db_for_write(record._meta.model, instance=record))


def deleted_with(records: Iterable[Model]) -> list[Model]:
    """The records, and all others that Django would delete with them."""
    by_model: dict[type[Model], list[Model]] = {}
    for record in records:
        by_model.setdefault(type(record), []).append(record)
    deleted: list[Model] = []
    for roots in by_model.values():
        collector = NestedObjects(using=database_of(roots[0]))
        collector.collect(roots)
        deleted += [row for model, rows in collector.model_objs.items() if not model._meta.auto_created for row in rows]
    return deleted


def lock_rows(records: Iterable[Model]) -> None:
    """Locks the rows until the transaction ends. The model's managers are bypassed, because they might join other tables."""
    keys: dict[tuple[str, type[Model]], list[object]] = {}
    for record in records:
        for table in _tables_of(record._meta.model):
            keys.setdefault((database_of(record), table), []).append(getattr(record, table._meta.pk.attname))
    for (database, table), pks in keys.items():
        # With `no_key`, others can still insert rows that refer to these.
        rows = QuerySet(table, using=database).select_for_update(no_key=connections[database].features.has_select_for_no_key_update)
        list(rows.filter(pk__in=pks).order_by(table._meta.pk.attname).values_list("pk"))


def scratch_copy(record: Model) -> Model:
    """A copy whose columns can be changed without affecting the record, even inside a JSON value.

    A deep copy would lose prefetched rows, and would fail if a project has attached an object such as the request to the record.
    """
    twin = copy(record)
    for field in record._meta.concrete_fields:
        if isinstance(value := vars(record).get(field.attname), (dict, list)):
            vars(twin)[field.attname] = deepcopy(value)
    return twin


def refreshed(record: Model) -> Model | None:
    """Reloads the record from the database for writes, and keeps its annotations. Returns None if the record has been deleted."""
    try:
        record.refresh_from_db(using=database_of(record))
    except ObjectDoesNotExist:
        return None
    return record
