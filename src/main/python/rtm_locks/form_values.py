# SPDX-License-Identifier: Apache-2.0
"""What a set of forms can overwrite: the initial values of their editable fields, and the stored values of the same names."""

from __future__ import annotations

import hashlib
import time
from copy import copy
from datetime import datetime, timezone
from functools import lru_cache
from typing import TYPE_CHECKING, NamedTuple

from django.core.files.uploadedfile import UploadedFile
from django.db.models import Model, QuerySet
from django.db.models.fields.files import FieldFile
from django.forms import ModelMultipleChoiceField
from django.forms.formsets import DELETION_FIELD_NAME, ORDERING_FIELD_NAME
from django.forms.models import InlineForeignKeyField

from .checks import logger
from .records import database_of, root_of, values_of, version_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator

    from django.core.files import File
    from django.forms import BaseModelFormSet, ModelForm
    from django.http import HttpRequest

RESTLESS_VALUES_PER_MINUTE = 3


class Entry(NamedTuple):
    field: str
    pk: str
    is_initial: bool
    digest: str


def stable_values(build: Callable[[], Iterable[ModelForm]], ignored: Collection[str] = ()) -> list[Entry]:
    """Builds the forms twice, and leaves out what differs, such as a random default. The result is the same in every process.

    A value that somebody saves between the two builds is left out too. That changes the version, so nothing is overwritten.
    """
    started = time.time()
    first = {entry for form in build() for entry in _entries(form, ignored, started)}
    second = {entry: form.instance for form in build() for entry in _entries(form, ignored, started)}
    stable = sorted(first & second.keys())
    for entry in stable:
        if entry.is_initial:
            _report_if_restless(entry, second[entry])
    return stable


def _report_if_restless(entry: Entry, record: Model) -> None:
    """Warns of an initial value that keeps changing although its row does not.

    If such a value happens to be equal in both builds, it becomes part of the version, and then makes every form stale.
    """
    row = version_of([_plain(vars(record).get(field.attname)) for field in record._meta.concrete_fields])
    seen = _values_seen(entry.field, row, int(time.time()) // 60)
    if entry.digest not in seen:
        seen.add(entry.digest)
        if len(seen) == RESTLESS_VALUES_PER_MINUTE:
            logger.warning(
                "The initial value of %s keeps changing. Unless somebody is saving it, add it to lock_ignored_fields of the admin, "
                "or ignored_fields of lock_form.",
                entry.field,
            )


@lru_cache(maxsize=1000)
def _values_seen(field: str, row: str, minute: int) -> set[str]:
    return set()


def unbound_copy(formset: BaseModelFormSet) -> BaseModelFormSet:
    """An unbound formset for the same record objects. It is a copy, so that it keeps the arguments that the view gave the original."""
    unbound = copy(formset)
    for cached in ("forms", "management_form", "_object_dict"):
        vars(unbound).pop(cached, None)
    unbound.is_bound, unbound.data, unbound.files = False, {}, {}
    return unbound


def extra_fields(form: ModelForm) -> set[str]:
    """The editable fields that have an initial value, and are not fields of the model."""
    of_model = {field.name for field in form.instance._meta.get_fields()}
    return {name for name in _editable(form) if name not in of_model and _initial(form, name) is not None}


def missing_fields(form: ModelForm, rebuilt: ModelForm) -> set[str]:
    """The editable fields that show stored data in the form, but not in its rebuilt copy."""
    of_model = {field.name for field in form.instance._meta.get_fields()}.intersection(_editable(form))
    return (extra_fields(form) - extra_fields(rebuilt)) | of_model.difference(_editable(rebuilt))


def overwritten_by(form: ModelForm, old_pk: object) -> list[Model]:
    """If validation has given the form's record the primary key of another record, returns that one, because Django would overwrite it."""
    root = root_of(form.instance._meta.model)
    pk = getattr(form.instance, root._meta.pk.attname)
    if pk == old_pk or form.errors:
        return []
    return list(QuerySet(root, using=database_of(form.instance)).filter(pk=pk))


def submits_only(request: HttpRequest, unbound: ModelForm, prefix: str | None, *, new_row: ModelForm | None = None) -> bool:
    """Whether the request has the values that the unbound form would submit if nobody touched it.

    If the submitted form adds a row, pass it as `new_row`. Its fields are then the ones to compare, because a form may disable or remove a
    field once the row is stored. The position of a new row is not compared, because the row only gets it when it is saved.
    """
    form = new_row or unbound
    of_formset = () if new_row else (DELETION_FIELD_NAME, ORDERING_FIELD_NAME)
    for name in {*_editable(form), *of_formset} & form.fields.keys():
        field = form.fields[name]
        submitted = field.widget.value_from_datadict(request.POST, request.FILES, f"{prefix}-{name}" if prefix else name)
        stored = unbound.get_initial_for_field(unbound.fields.get(name, field), name)
        if field.has_changed(stored, submitted) and not _is_same_file(stored, submitted):
            return False
    return True


def _is_same_file(stored: object, submitted: object) -> bool:
    """Whether the submission leaves a file unchanged. Django counts every upload as a change, and also "Clear" (passed as `False`)."""
    if not isinstance(stored, FieldFile):
        return False
    if not stored or not isinstance(submitted, UploadedFile):
        return not stored and submitted is False
    try:
        if stored.size != submitted.size:
            return False
        with stored.storage.open(stored.name) as file:
            return _digest_of(submitted) == _digest_of(file)
    except Exception:
        # Each storage has its own errors. A file that cannot be read counts as different.
        return False


def _digest_of(file: File) -> bytes:
    digest = hashlib.sha256()
    for chunk in file.chunks():
        digest.update(chunk)
    # The form reads the upload again when it is validated.
    file.seek(0)
    return digest.digest()


def _editable(form: ModelForm) -> Iterator[str]:
    added_by_formset = {form.instance._meta.pk.name, DELETION_FIELD_NAME, ORDERING_FIELD_NAME} - set(form.base_fields)
    for name, field in form.fields.items():
        if not field.disabled and name not in added_by_formset and not isinstance(field, InlineForeignKeyField):
            yield name


def _initial(form: ModelForm, name: str) -> object:
    value = form.initial.get(name, form.fields[name].initial)
    if not callable(value):
        return value
    # A callable default that is declared on the form class cannot depend on the record.
    return None if name in form.declared_fields and value is form.declared_fields[name].initial else value()


def _entries(form: ModelForm, ignored: Collection[str], started: float) -> Iterator[Entry]:
    record = form.instance
    columns = {field.name: field for field in record._meta.concrete_fields}
    for name in set(_editable(form)).difference(ignored):
        key = f"{record._meta.label}.{name}", str(record.pk)
        yield Entry(*key, is_initial=False, digest=version_of(values_of(record, [name])))
        value = _initial(form, name)
        if isinstance(form.fields[name], ModelMultipleChoiceField) and isinstance(value, (list, tuple)):
            value = sorted(map(_plain, value), key=str)
        is_stored = name in columns and value is columns[name].value_from_object(record)
        if not is_stored and not _is_current_time(value, started):
            yield Entry(*key, is_initial=True, digest=version_of([_plain(value)]))


def _is_current_time(value: object, started: float) -> bool:
    """Whether the value is the current time. Building the form twice does not detect that if the form drops the microseconds."""
    if not isinstance(value, datetime):
        return False
    return datetime.fromtimestamp(int(started), value.tzinfo) <= value <= datetime.now(value.tzinfo)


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
    # The default `str` of an object contains its memory address, which differs every time, so use the object's attributes instead.
    if hasattr(value, "__dict__") and str(value) == object.__repr__(value):
        return _plain({name: each for name, each in vars(value).items() if not name.startswith("_")})
    return value
