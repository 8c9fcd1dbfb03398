# SPDX-License-Identifier: Apache-2.0
"""Guards the change form and its inlines.

Two of the hooks are private in Django, and the same in all supported versions. `_changeform_view` runs after the CSRF check, and after
whatever other packages prepare in `changeform_view`. `_create_formsets` is the only place that has the formsets before they are validated.
"""

from __future__ import annotations

from contextlib import ExitStack
from copy import copy
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from django.apps import apps
from django.contrib import messages
from django.contrib.admin import ModelAdmin
from django.contrib.admin.options import get_content_type_for_model
from django.contrib.admin.utils import flatten_fieldsets
from django.core.exceptions import ValidationError
from django.db import router, transaction
from django.forms import CharField, HiddenInput

from ..checks import VERSION_FIELD, Refused, check_version, logger
from ..form_values import Entry, overwritten_by, stable_values
from ..records import database_of, lock_rows, refreshed
from ..service import is_enabled
from ..versions import AlreadySaved, Submission, Version, is_deleted
from .base import Guard, as_get, report_if_unlocked
from .change_list import VersionedFormSet
from .saves import note_save, remember_save, take_save

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from django.contrib.admin.helpers import AdminForm
    from django.contrib.admin.options import InlineModelAdmin
    from django.db.models import Model
    from django.forms import BaseModelFormSet, ModelForm
    from django.http import HttpRequest, HttpResponse

    from ..forms import FormLock


@dataclass
class Edit:
    """One request for the change form of a stored record. The request carries it from hook to hook."""

    admin: Guard
    object_id: str | None
    lock: FormLock
    transactions: ExitStack
    version: Version | None = None
    stored_forms: list[ModelForm] = field(default_factory=list)
    formsets: list[BaseModelFormSet] = field(default_factory=list)
    is_accepted: bool = False

    def lock_rows(self, records: list[Model]) -> None:
        for database in sorted({database_of(record) for record in records}):
            self.transactions.enter_context(transaction.atomic(using=database))
        lock_rows(records)

    def check(self, form: ModelForm | None = None) -> None:
        """Raises `Refused` or `AlreadySaved` if the submission must not be saved."""
        if self.is_accepted:
            return
        request = self.lock.request
        prefix = self.stored_forms[0].prefix if self.stored_forms else None
        formsets = self.formsets or self._build_formsets()
        submission = Submission(request, prefix, list(_with_nested(formsets)), self.version, self.stored_forms)
        try:
            submission.check_not_repeated()
        except AlreadySaved:
            # Somebody else may have added an equal row. Only the user knows whether theirs is still needed, so the form is stale.
            if _has_other_saved_last(request, self.lock.record):
                check_version(request, self.lock.version, None)
            raise
        self.admin._lock_check(request, [self.lock.record, *(() if form is None else overwritten_by(form, self.lock.record.pk))])
        submission.check_not_stale()
        self.is_accepted = True
        report_if_unlocked(request)

    def _build_formsets(self) -> list[BaseModelFormSet]:
        """Builds the submitted formsets for `check`, because Django 3.2 builds them only after it has validated the form."""
        request = self.lock.request
        page = as_get(request)
        page.method, page.POST, page._files = request.method, request.POST, request.FILES
        formsets, _ = self.admin._create_formsets(page, copy(self.lock.record), change=True)
        return list(formsets)

    def guard(self, formset: BaseModelFormSet, inline: InlineModelAdmin) -> None:
        """Makes the formset invalid if it changes or deletes a record that somebody is editing elsewhere."""
        self.formsets.append(formset)
        own_clean = formset.clean

        def clean() -> None:
            own_clean()
            rows = [form for form, _, _ in _rows([formset], [inline], self.lock.record)]
            # Check deletions separately. If the user may delete rows but not change them, `has_changed` is false for every row.
            deleted = [row.instance for row in rows if is_deleted(row)]
            try:
                if changed := [row.instance for row in rows if row.has_changed()]:
                    self.admin._lock_check(self.lock.request, changed)
                self.admin._lock_check_deletion(self.lock.request, deleted)
            except Refused as refused:
                raise ValidationError(str(refused)) from refused

        formset.clean = clean


class ChangeFormGuard(Guard):
    def get_lock_values(self, request: HttpRequest, obj: Model) -> list[object]:
        """All that the form and its inlines can overwrite. The form is stale once this has changed.

        These are the initial values of the editable fields, including those that are not columns. Values that differ every time, such as
        the current time, are left out. To include more, such as the order of a many-to-many field, add those stored values to the list.
        """
        edit = self._lock_edit(request)
        saving = edit if request.method == "POST" else None

        def build() -> list[ModelForm]:
            page = as_get(request)
            found = self._lock_find(request, edit.object_id, page) if edit else None
            forms = self._lock_unbound_forms(page, copy(obj) if found is None else found, for_write=saving is not None)
            if saving:
                saving.lock_rows([form.instance for form in forms])
                saving.stored_forms = forms
            return forms

        # The first build finds the rows and locks them, so the second build reads values that can no longer change.
        return [*stable_values(build, self.lock_ignored_fields)]

    def _lock_unbound_forms(self, page: HttpRequest, record: Model, *, for_write: bool) -> list[ModelForm]:
        """
        Builds unbound forms for the record and its editable inline rows. The bound forms cannot be used for the version, because they have
        only the submitted rows, and some set no initial values.
        """
        is_from_replica = for_write and record._state.db != database_of(record)
        if is_from_replica:
            record.refresh_from_db(using=database_of(record))
        form = self.get_form(page, record, change=True, fields=flatten_fieldsets(self.get_fieldsets(page, record)))(instance=record)
        formsets, inlines = self._create_formsets(page, record, change=True)
        if is_from_replica:
            for formset in formsets:
                formset.queryset = formset.queryset.using(record._state.db)
        return [form, *(row for row, inline, parent in _rows(formsets, inlines, record) if inline.has_change_permission(page, parent))]

    def _lock_edit(self, request: HttpRequest) -> Edit | None:
        edit: Edit | None = getattr(request, "_rtm_locks_edit", None)
        return edit if edit and edit.admin is self else None

    def _changeform_view(self, request: HttpRequest, object_id: str | None, *args: Any, **kwargs: Any) -> HttpResponse:
        record = self._lock_find(request, object_id) if is_enabled() else None
        if record is None or "_saveasnew" in request.POST or not self.has_change_permission(request, record):
            return remember_save(request, super()._changeform_view(request, object_id, *args, **kwargs), record)
        try:
            response = self._lock_run_edit(request, object_id, record, *args, **kwargs)
        except AlreadySaved as repeat:
            self.message_user(request, str(repeat), messages.INFO)
            note_save(request)
            # The record was read before its row was locked, so it may lack what the first submission has saved.
            refreshed(record)
            # Skip overrides, because they often write, as for a custom button. By now, somebody else may hold the lock.
            response = ModelAdmin.response_change(self, request, record)
        return remember_save(request, response, record)

    def _lock_run_edit(self, request: HttpRequest, object_id: str | None, record: Model, *args: Any, **kwargs: Any) -> HttpResponse:
        """Runs Django's change view with the lock checks. A POST runs in a transaction, so an exception rolls back its writes."""
        with ExitStack() as transactions:
            edit = request._rtm_locks_edit = Edit(self, object_id, self._lock_of(request, record), transactions)
            if request.method == "POST":
                edit.lock_rows([record])
                record = self._lock_find(request, object_id)
                # The admin may have cached the record before the row was locked, or may read from a replica that lags.
                if record is not None and (record is edit.lock.record or record._state.db != database_of(record)):
                    record = refreshed(record)
            # Compute the version before Django reads the form's values. If somebody saves in between, the form is then stale, and
            # cannot overwrite that save.
            if record is not None:
                values = self.get_lock_values(request, record)
                edit.version = Version.of(record, values)
                if not all(isinstance(value, Entry) for value in values):
                    edit.stored_forms = []
            # Render the submitted version again. If the page got the stored version, a stale form would be accepted at the second try.
            edit.lock.version = request.POST.get(VERSION_FIELD, "") if request.method == "POST" else str(edit.version)
            return super()._changeform_view(request, object_id, *args, **kwargs)

    def _create_formsets(self, request: HttpRequest, *args: Any, **kwargs: Any) -> tuple[list[BaseModelFormSet], list[InlineModelAdmin]]:
        formsets, inlines = super()._create_formsets(request, *args, **kwargs)
        if edit := self._lock_edit(request):
            for formset, inline in zip(formsets, inlines):
                edit.guard(formset, inline)
        return formsets, inlines

    def get_form(self, request: HttpRequest, *args: Any, **kwargs: Any) -> type[ModelForm]:
        form: type[ModelForm] = super().get_form(request, *args, **kwargs)
        edit = self._lock_edit(request)
        return _checking(form, edit) if edit and request.method == "POST" and isinstance(form, type) else form

    def save_form(self, request: HttpRequest, form: ModelForm, change: bool, *args: Any, **kwargs: Any) -> Model:
        """Checks the submission now, in case an override has prevented the check during the form's validation."""
        if edit := self._lock_edit(request):
            edit.check(form)
        elif change and is_enabled() and not VersionedFormSet.has_checked(form):
            self._lock_check(request, [form.instance])
            logger.warning(
                "%s saves a form without comparing its version. Unless it is meant to overwrite, like a revert, "
                "call super() in changeform_view and get_changelist_formset of %s, or use lock_form.",
                request.path,
                self,
            )
        return super().save_form(request, form, change, *args, **kwargs)

    def construct_change_message(self, request: HttpRequest, *args: Any, **kwargs: Any) -> Any:
        """Django calls this after it has saved everything. If overrides have bypassed all other checks, a refusal rolls that back."""
        if edit := self._lock_edit(request):
            edit.check()
        note_save(request)
        return super().construct_change_message(request, *args, **kwargs)

    def render_change_form(self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any) -> HttpResponse:
        saved = take_save(request, self.model) if is_enabled() else None
        if edit := self._lock_edit(request):
            _add_version_field(context["adminform"], edit.lock.version)
            context["media"] += self._lock_media(edit.lock, edit.object_id, saved=saved)
        elif saved:
            context["media"] += self._lock_confirmation(request, saved)
        return super().render_change_form(request, context, *args, **kwargs)


def _has_other_saved_last(request: HttpRequest, record: Model) -> bool:
    """Whether the latest entry in the admin's history of the record is by another user."""
    log = apps.get_model("admin", "LogEntry")
    entries = log.objects.using(router.db_for_write(log)).filter(content_type=get_content_type_for_model(record), object_id=str(record.pk))
    return entries.order_by("pk").values_list("user_id", flat=True).last() not in (None, request.user.pk)


def _rows(
    formsets: Iterable[BaseModelFormSet], inlines: Iterable[InlineModelAdmin], parent: Model
) -> Iterator[tuple[ModelForm, InlineModelAdmin, Model]]:
    """The forms of stored rows, including those that django-nested-admin attaches to other rows."""
    for formset, inline in zip(formsets, inlines):
        for form in formset.initial_forms:
            if not form.instance._state.adding:
                yield form, inline, parent
                yield from _rows(getattr(form, "nested_formsets", ()), getattr(form, "nested_inlines", ()), form.instance)


def _with_nested(formsets: Iterable[BaseModelFormSet]) -> Iterator[BaseModelFormSet]:
    for formset in formsets:
        yield formset
        for form in formset.forms:
            yield from _with_nested(getattr(form, "nested_formsets", ()))


def _checking(form: type[ModelForm], edit: Edit) -> type[ModelForm]:
    """A subclass of the form whose validation runs the check. A refusal is an ordinary form error, so the user keeps their text."""

    def full_clean(self: ModelForm) -> None:
        form.full_clean(self)
        try:
            if self.is_bound:
                edit.check(self)
        except Refused as refused:
            self.add_error(None, str(refused))

    checking: type[ModelForm] = type(form.__name__, (form,), {"full_clean": full_clean, "__module__": form.__module__})
    checking.base_fields = form.base_fields
    return checking


def _add_version_field(page: AdminForm, version: str) -> None:
    """Adds the hidden field to an existing fieldset, because some themes would show a new fieldset as a tab."""
    page.form.fields[VERSION_FIELD] = CharField(widget=HiddenInput, initial=version, required=False, label="")
    (title, options), *others = page.fieldsets or [(None, {"fields": ()})]
    page.fieldsets = [(title, {**options, "fields": (*options["fields"], VERSION_FIELD)}), *others]
