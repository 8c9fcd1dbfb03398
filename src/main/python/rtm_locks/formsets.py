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
    from django.forms import BaseModelFormSet, ModelForm


def row_version_field(record: Model) -> str:
    return f"{VERSION_FIELD}-{lock_name_of(record.pk)}"


def guarded(
    formset: type[BaseModelFormSet], check: Callable[[list[Model]], None], versioned: Collection[str] = ()
) -> type[BaseModelFormSet]:
    """Returns a formset that passes the stored records that it would change to `check`.

    If `versioned` names fields, each row must also have submitted the version of those fields.
    """

    stored: dict[object, Model] = {}

    def full_clean(self: BaseModelFormSet) -> None:
        # Before the forms read their records, because Django saves all columns of a record.
        if versioned and self.is_bound:
            stored.update(select_for_update(self.model, self.queryset.select_for_update().db, self.queryset.values_list("pk", flat=True)))
        formset.full_clean(self)

    def clean(self: BaseModelFormSet) -> None:
        formset.clean(self)
        for form in self.initial_forms:
            if versioned and form.has_changed():
                _check_version(form, stored.get(form.instance.pk), versioned)
        changed = [form.instance for form in self.initial_forms if form.has_changed() and form.instance.pk is not None]
        try:
            check([stored.get(record.pk, record) for record in changed])
        except Refused as refused:
            raise ValidationError(str(refused)) from refused

    return type(formset.__name__, (formset,), {"full_clean": full_clean, "clean": clean})


def _check_version(form: ModelForm, stored: Model | None, names: Collection[str]) -> None:
    shown = form.data.get(row_version_field(form.instance))
    has_upload = any(form.add_prefix(name) in form.files for name in names)
    # Django compares with the stored values, so it would undo a colleague's save in a row that the user has not touched.
    if not form.errors and not has_upload and shown == version_of(values_of(form.instance, names)):
        form.changed_data = []
        return
    try:
        check_version(shown, None if stored is None else version_of(values_of(stored, names)))
    except Refused as refused:
        form.add_error(None, str(refused))
