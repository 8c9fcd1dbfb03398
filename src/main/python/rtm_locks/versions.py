# SPDX-License-Identifier: Apache-2.0
"""The version of a form with rows, and the rule by which a submission is compared with it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from django.forms.formsets import DELETION_FIELD_NAME
from django.utils.translation import gettext

from .checks import VERSION_FIELD, check_version
from .form_values import Entry, submits_only
from .records import version_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from django.db.models import Model
    from django.forms import BaseModelFormSet, ModelForm
    from django.http import HttpRequest

ROWS_MARK = ";rows="
ROW_VERSION_LENGTH = 12


def _key_of(record: Model) -> tuple[str, str]:
    return record._meta.label, str(record.pk)


@dataclass(frozen=True)
class Version:
    """The version of a record and of its inline rows. `<rtm-lock>` parses the text form of this version.

    Each row has a version of its own, so that a row that was added after a form was rendered does not make the form stale.
    """

    record: str
    rows: dict[tuple[str, str], str]

    @staticmethod
    def of(record: Model, values: Iterable[object]) -> Version:
        by_record: dict[tuple[str, str], list[object]] = {}
        for value in values:
            key = (value.field.rpartition(".")[0], value.pk) if isinstance(value, Entry) else _key_of(record)
            by_record.setdefault(key, []).append(value)
        own = version_of(by_record.pop(_key_of(record), []))
        return Version(own, {key: version_of(row)[:ROW_VERSION_LENGTH] for key, row in by_record.items()})

    def __str__(self) -> str:
        return f"{self.record}{ROWS_MARK}{'.'.join(self.rows.values())}" if self.rows else self.record

    def matches(self, submitted: str, rows: Iterable[ModelForm]) -> bool:
        """Whether the submitted version covers all submitted rows, and everything that it covers is unchanged."""
        record, _, listed = submitted.partition(ROWS_MARK)
        needed = {self.rows[key] for row in rows if (key := _key_of(row.instance)) in self.rows}
        return record == self.record and needed <= set(filter(None, listed.split("."))) <= set(self.rows.values())

    def unlisted_rows(self, submitted: str) -> set[tuple[str, str]]:
        """The keys of the rows that have been added or changed since the submitted version."""
        listed = submitted.partition(ROWS_MARK)[2].split(".")
        return {key for key, row in self.rows.items() if row not in listed}


class AlreadySaved(Exception):
    """Saving the submission again would add or delete its rows twice. The message is meant for the user."""


@dataclass(frozen=True)
class Submission:
    """A submitted form, and what is stored.

    `prefix` and `formsets` are those of the submitted form. `version` is None if the record has been deleted. `stored` has the unbound
    forms of the record and then of its rows, and is empty if they do not show all that the version covers.
    """

    request: HttpRequest
    prefix: str | None
    formsets: Sequence[BaseModelFormSet]
    version: Version | None
    stored: Sequence[ModelForm]

    def check_not_repeated(self) -> None:
        """
        Raises `AlreadySaved` if this submission has been saved before. A repeat that neither adds nor deletes rows passes, because saving
        it again does no harm.
        """
        if (self._added_rows() or any(map(is_deleted, self._old_rows()))) and self._is_stored():
            raise AlreadySaved(gettext("These changes have already been saved."))

    def check_not_stale(self) -> None:
        """Raises `Refused` if the form is stale, unless it submits exactly what is stored."""
        submitted = self.request.POST.get(VERSION_FIELD)
        is_current = self.version and submitted and (self.version.matches(submitted, self._old_rows()) or self._is_stored())
        check_version(self.request, submitted, submitted if is_current else None)

    def _old_rows(self) -> list[ModelForm]:
        return [row for formset in self.formsets for row in formset.initial_forms]

    def _added_rows(self) -> list[ModelForm]:
        return [row for formset in self.formsets for row in formset.extra_forms if row.has_changed() and not is_deleted(row)]

    def _is_stored(self) -> bool:
        submitted = self.request.POST.get(VERSION_FIELD)
        if not (self.version and submitted and self.stored and submits_only(self.request, self.stored[0], self.prefix)):
            return False
        old_keys = {_key_of(row.instance) for row in self._old_rows()}
        new_keys = self.version.unlisted_rows(submitted) - old_keys
        twins = {_key_of(row.instance): row for row in self.stored[1:]}
        unmatched = [row for row in self.stored[1:] if _key_of(row.instance) in new_keys]
        for row in self._added_rows():
            twin = next((each for each in unmatched if self._has_added(row, each)), None)
            if twin is None:
                return False
            unmatched.remove(twin)
        return all(self._is_row_stored(row, twins.get(_key_of(row.instance))) for row in self._old_rows())

    def _has_added(self, row: ModelForm, stored: ModelForm) -> bool:
        is_same_formset = row.prefix.rpartition("-")[0] == stored.prefix.rpartition("-")[0]
        return is_same_formset and submits_only(self.request, stored, row.prefix, new_row=row)

    def _is_row_stored(self, row: ModelForm, twin: ModelForm | None) -> bool:
        if is_deleted(row):
            # Django gives the form a blank instance if its row is gone.
            return bool(row.instance._state.adding)
        return submits_only(self.request, twin, row.prefix) if twin else not row.has_changed()


def is_deleted(row: ModelForm) -> bool:
    return DELETION_FIELD_NAME in row.fields and bool(row.fields[DELETION_FIELD_NAME].to_python(row[DELETION_FIELD_NAME].data))
