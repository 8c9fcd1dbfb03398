# SPDX-License-Identifier: Apache-2.0
"""The lock and the version of a record. Both are derived from what the model already has."""

from __future__ import annotations

import hashlib
import json
import re
from datetime import datetime, timezone
from typing import TYPE_CHECKING, Any

from django.db import router
from django.utils.crypto import salted_hmac

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from django.db.models import Field, Model

PLAIN_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9_-]{0,99}")


def channel_of(model: type[Model]) -> str:
    """A proxy or a child model shares the rows of its parent, and therefore its locks."""
    root = [model._meta.concrete_model, *model._meta.concrete_model._meta.get_parent_list()][-1]
    return str(root._meta.label_lower)


def lock_name_of(pk: object) -> str:
    """The primary key, or its hash if the key could be an illegal name, or a pattern in a login token."""
    text = str(pk)
    return text if PLAIN_NAME.fullmatch(text) else hashlib.sha256(text.encode()).hexdigest()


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
    """Keyed, so that it reveals nothing about the values."""
    return str(salted_hmac("rtm_locks.version", json.dumps(values, sort_keys=True, default=str), algorithm="sha256").hexdigest()[:32])


def database_of(record: Model) -> str:
    return str(router.db_for_write(record._meta.model, instance=record))


def select_for_update(model: type[Model], database: str, pks: Iterable[Any]) -> dict[Any, Model]:
    """Locks the rows until the transaction ends, and returns the stored records by primary key."""
    rows = model._base_manager.using(database).select_for_update().filter(pk__in=list(pks)).order_by("pk")
    return {record.pk: record for record in rows}
