# SPDX-License-Identifier: Apache-2.0
"""What a set of forms can overwrite: the initial values of their editable fields, and the stored values of the same names."""

from __future__ import annotations

import json
import time
from datetime import datetime, timezone
from typing import TYPE_CHECKING

from django.db.models import Model, QuerySet
from django.forms import ModelMultipleChoiceField
from django.forms.formsets import DELETION_FIELD_NAME, ORDERING_FIELD_NAME
from django.forms.models import InlineForeignKeyField

from .records import values_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator

    from django.forms import ModelForm


def stable_values(build: Callable[[], Iterable[ModelForm]], ignored: Collection[str] = ()) -> list[object]:
    """Builds the forms twice, and leaves out what differs, such as a random default. The result is the same in every process.

    A value that somebody saves between the two builds is left out too. That changes the version, so nothing is overwritten.
    """
    started = time.time()
    first, second = (
        {json.dumps(entry, sort_keys=True, default=str) for form in build() for entry in _entries(form, ignored, started)} for _ in range(2)
    )
    return [*sorted(first & second)]


def extra_fields(form: ModelForm) -> set[str]:
    """The editable fields that have an initial value, and are not fields of the model."""
    of_model = {field.name for field in form.instance._meta.get_fields()}
    return {name for name in _editable(form) if name not in of_model and _initial(form, name) is not None}


def _editable(form: ModelForm) -> Iterator[str]:
    added_by_formset = {form.instance._meta.pk.name, DELETION_FIELD_NAME, ORDERING_FIELD_NAME} - set(form.base_fields)
    for name, field in form.fields.items():
        if not field.disabled and name not in added_by_formset and not isinstance(field, InlineForeignKeyField):
            yield name


def _initial(form: ModelForm, name: str) -> object:
    value = form.initial.get(name, form.fields[name].initial)
    if not callable(value):
        return value
    # A function that the class declares knows nothing about the record.
    return None if name in form.declared_fields and value is form.declared_fields[name].initial else value()


def _entries(form: ModelForm, ignored: Collection[str], started: float) -> Iterator[list[object]]:
    record = form.instance
    columns = {field.name: field for field in record._meta.concrete_fields}
    for name in set(_editable(form)).difference(ignored):
        key = [record._meta.label, str(record.pk), name]
        yield [*key, "stored", values_of(record, [name])]
        value = _initial(form, name)
        if isinstance(form.fields[name], ModelMultipleChoiceField) and isinstance(value, (list, tuple)):
            value = set(value)
        is_stored = name in columns and value is columns[name].value_from_object(record)
        if not is_stored and not _is_current_time(value, started):
            yield [*key, "initial", _plain(value)]


def _is_current_time(value: object, started: float) -> bool:
    """Without its microseconds, the time is the same in both builds."""
    return isinstance(value, datetime) and abs(value.year - time.gmtime().tm_year) <= 1 and int(started) <= value.timestamp() <= time.time()


def _plain(value: object) -> object:
    if isinstance(value, Model):
        return str(value.pk)
    if isinstance(value, dict):
        return {str(key): _plain(each) for key, each in value.items()}
    if isinstance(value, (list, tuple, set, frozenset, QuerySet)):
        items = [_plain(each) for each in value]
        has_order = isinstance(value, (list, tuple)) and not any(isinstance(each, Model) for each in value)
        return items if has_order else sorted(items, key=str)
    if isinstance(value, datetime) and value.tzinfo:
        return value.astimezone(timezone.utc)
    if isinstance(value, memoryview):
        return value.hex()
    # The default text of an object is its address.
    if hasattr(value, "__dict__") and str(value) == object.__repr__(value):
        return _plain({name: each for name, each in vars(value).items() if not name.startswith("_")})
    return value
