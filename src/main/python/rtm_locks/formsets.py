# SPDX-License-Identifier: Apache-2.0
"""The checks for forms that change several rows: inlines, and the editable columns of a list."""

from __future__ import annotations

from typing import TYPE_CHECKING

from django.core.exceptions import ValidationError

from .checks import VERSION_FIELD, Refused, check_version
from .records import lock_name_of, select_for_update, values_of, version_of

if TYPE_CHECKING:
    from collections.abc import Callable, Collection

    from django.db.models import Model
    from django.forms import BaseModelFormSet


def row_version_field(record: Model) -> str:
    return f"{VERSION_FIELD}-{lock_name_of(record.pk)}"


def guarded(
    formset: type[BaseModelFormSet], check: Callable[[list[Model]], None], versioned: Collection[str] = ()
) -> type[BaseModelFormSet]:
    """Returns a formset that passes the stored records that it would change to `check`.

    If `versioned` names fields, each row must also have submitted the version of those fields.
    """

    def clean(self: BaseModelFormSet) -> None:
        formset.clean(self)
        if versioned:
            _check_versions(self, versioned)
        try:
            check([form.instance for form in self.initial_forms if form.has_changed() and form.instance.pk is not None])
        except Refused as refused:
            raise ValidationError(str(refused)) from refused

    return type(formset.__name__, (formset,), {"clean": clean})


def _check_versions(formset: BaseModelFormSet, names: Collection[str]) -> None:
    changed = [form for form in formset.initial_forms if form.has_changed()]
    stored = select_for_update(formset.model, [form.instance.pk for form in changed])
    for form in changed:
        shown = formset.data.get(row_version_field(form.instance))
        # Django compares with the stored values, so it would undo a colleague's save in a row that the user has not touched.
        if not form.errors and shown == version_of(values_of(form.instance, names)):
            form.changed_data = []
            continue
        record = stored.get(form.instance.pk)
        try:
            check_version(shown, None if record is None else version_of(values_of(record, names)))
        except Refused as refused:
            form.add_error(None, str(refused))
