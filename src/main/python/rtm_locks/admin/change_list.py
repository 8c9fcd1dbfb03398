# SPDX-License-Identifier: Apache-2.0
"""Guards the list: its editable columns and its actions."""

from __future__ import annotations

import json
from copy import copy
from typing import TYPE_CHECKING, Any

from django.contrib import admin
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import QuerySet
from django.forms import BaseModelFormSet, BooleanField, CharField, HiddenInput
from django.forms.utils import flatatt
from django.utils.functional import cached_property
from django.utils.html import format_html_join
from django.utils.translation import gettext

from ..checks import VERSION_FIELD, Refused, check_version, logger
from ..form_values import Entry, stable_values, submits_only, unbound_copy
from ..records import channel_of, lock_name_of, lock_rows, scratch_copy, values_of, version_of
from ..service import is_enabled
from ..texts import OWNER_TEXTS, text_attributes
from .base import Guard
from .saves import take_save

if TYPE_CHECKING:
    from collections.abc import Callable, Collection

    from django.contrib.admin.views.main import ChangeList
    from django.db.models import Model
    from django.forms import Form, ModelForm
    from django.http import HttpRequest, HttpResponse
    from django.utils.safestring import SafeString

READ_PERMISSIONS = {"view", "export"}


class ChangeListGuard(Guard):
    # The actions that may run on locked records, besides those whose `permissions` are only "view" or "export". The default is the action
    # of django-import-export, which declares no permissions.
    lock_read_only_actions: Collection[str] = ("export_admin_action",)

    def changelist_view(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        view = super().changelist_view
        if is_enabled() and "_save" in request.POST:
            view = transaction.atomic(using=self._lock_database(request))(view)
        return view(request, *args, **kwargs)

    def get_changelist_instance(self, request: HttpRequest, *args: Any, **kwargs: Any) -> ChangeList:
        changelist = super().get_changelist_instance(request, *args, **kwargs)
        if is_enabled() and (token_url := self._lock_token_url(request)):
            changelist.list_display = [*changelist.list_display, _owner_column(request, self.model, token_url)]
        return changelist

    def get_changelist_formset(self, request: HttpRequest, *args: Any, **kwargs: Any) -> type[BaseModelFormSet]:
        formset: type[BaseModelFormSet] = super().get_changelist_formset(request, *args, **kwargs)
        if not is_enabled():
            return formset
        return type(formset.__name__, (VersionedFormSet, formset), {"lock_admin": self, "lock_request": request})

    def response_action(self, request: HttpRequest, queryset: QuerySet, *args: Any, **kwargs: Any) -> HttpResponse | None:
        if self._lock_is_enforced():
            # In a change form, the field has a prefix.
            names = {name for key, values in request.POST.lists() if key in ("action", "CHANGE_FORM-action") for name in values if name}
            is_all = BooleanField(required=False).clean(request.POST.get("select_across"))
            selected = queryset if is_all else queryset.filter(pk__in=request.POST.getlist(ACTION_CHECKBOX_NAME))
            actions = self.get_actions(request)
            undeclared = names.difference(self.lock_read_only_actions)
            try:
                if "delete_selected" in names:
                    self._lock_check_deletion(request, selected.all())
                elif not all(_only_reads(actions.get(name) or self.get_action(name, *args, **kwargs)) for name in undeclared):
                    self._lock_check(request, selected)
            except Refused as refused:
                return self._lock_refuse(request, refused)
        return super().response_action(request, queryset, *args, **kwargs)


def _only_reads(action: Any) -> bool:
    """Whether the action declares only read permissions. Before Django 6.1, an action is a tuple that starts with its function."""
    function = action[0] if isinstance(action, (tuple, list)) else getattr(action, "func", None)
    return set(getattr(function, "allowed_permissions", None) or ["change"]) <= READ_PERMISSIONS


def _owner_column(request: HttpRequest, model: type[Model], token_url: str) -> Callable[[Model], SafeString]:
    common = {"channel": channel_of(model), "token-url": token_url, **text_attributes(OWNER_TEXTS)}

    def lock_owner(record: Model) -> SafeString:
        elements = [{"name": lock_name_of(record.pk)}]
        if saved := take_save(request, model):
            elements.append({"name": saved, "saved": "", "hidden": ""})
        return format_html_join("", "<rtm-lock-owner{}></rtm-lock-owner>", ([flatatt({**common, **own})] for own in elements))

    admin.display(lock_owner, description=gettext("Editor"))
    return lock_owner


def _with_scratch_copies(rows: QuerySet | list[Model]) -> QuerySet | list[Model]:
    """Copies the rows without reading them again. A queryset stays a queryset, because a project's formset may call its methods."""
    records = [scratch_copy(record) for record in rows]
    if not isinstance(rows, QuerySet):
        return records
    copied = copy(rows)
    copied._result_cache = records
    return copied


class VersionedFormSet(BaseModelFormSet):
    """The formset of `list_editable`. Its management form carries the version of each row."""

    lock_admin: Guard
    lock_request: HttpRequest
    queryset: QuerySet
    _has_locked_rows = False
    _versions: dict[str, str] | None = None

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._lock_rows()

    @staticmethod
    def has_checked(form: ModelForm) -> bool:
        return hasattr(form, "_rtm_locks_checked")

    def get_queryset(self) -> QuerySet:
        """Locks the rows first, because a project's formset may read them in its `__init__`, before this class has locked them."""
        self._lock_rows()
        return super().get_queryset()

    @cached_property
    def management_form(self) -> Form:
        form = super().management_form
        # `initial` is lazy, because the `__init__` of a project's formset may ask for this form before the versions can be read.
        form.fields[VERSION_FIELD] = CharField(widget=HiddenInput, initial=lambda: json.dumps(self._read_versions()), required=False)
        return form

    def clean(self) -> None:
        super().clean()
        try:
            shown = dict(json.loads(self.data[self.add_prefix(VERSION_FIELD)]))
        except (KeyError, TypeError, ValueError):
            shown = {}
        rows = [form for form in self.initial_forms if form.instance.pk in self._stored]
        for form in rows:
            if form.has_changed():
                self._check_version(form, shown.get(lock_name_of(form.instance.pk)))
        try:
            self.lock_admin._lock_check(self.lock_request, [self._stored[form.instance.pk] for form in rows if form.has_changed()])
        except Refused as refused:
            raise ValidationError(str(refused)) from refused

    def _construct_form(self, *args: Any, **kwargs: Any) -> ModelForm:
        """Reads the versions before the first form reads its values. In `__init__`, a subclass may not have set `form_kwargs` yet."""
        self._read_versions()
        return super()._construct_form(*args, **kwargs)

    def _read_versions(self) -> dict[str, str]:
        """Returns the version of each row by its lock name. Only the first call reads them."""
        if self._versions is not None:
            return self._versions
        # The custom forms are built by copies of this formset, which must not start to read the versions too.
        self._versions = {}
        self._stored = {record.pk: copy(record) for record in self.get_queryset()}
        self._custom_forms = {form.instance.pk: form for form in self._build_custom_forms()}
        self._custom_values: dict[str, list[Entry]] = {}
        if self._custom_forms:
            for entry in stable_values(self._build_custom_forms, self.lock_admin.lock_ignored_fields):
                self._custom_values.setdefault(entry.pk, []).append(entry)
        self._versions = {lock_name_of(pk): self._version_of(record) for pk, record in self._stored.items()}
        return self._versions

    def _lock_rows(self) -> None:
        """Locks the rows of a submission before the forms read them, because Django saves all columns of a record."""
        if self.is_bound and not self._has_locked_rows:
            self._has_locked_rows = True
            self.queryset = self.queryset.using(self.queryset.select_for_update().db)
            lock_rows(self.queryset.all())

    def _build_custom_forms(self) -> list[ModelForm]:
        """Unbound forms of the rows, reduced to the fields that `get_changelist_form` adds to the editable columns."""
        columns = {field.name for field in self.model._meta.concrete_fields}.intersection(self.form._meta.fields or ())
        # The `__init__` of a form may change its record, so these forms must not share the records of the list's own forms.
        unbound, rows = unbound_copy(self), _with_scratch_copies(self.get_queryset())
        unbound.get_queryset = lambda: rows
        forms = unbound.initial_forms
        for form in forms:
            form.fields = {name: field for name, field in form.fields.items() if name not in columns and name != self.model._meta.pk.name}
        return [form for form in forms if form.fields]

    def _version_of(self, record: Model) -> str:
        return version_of([*values_of(record, self.form.base_fields), *self._custom_values.get(str(record.pk), ())])

    def _check_version(self, form: ModelForm, shown: str | None) -> None:
        form._rtm_locks_checked = True
        custom = self._custom_forms.get(form.instance.pk)
        if unguarded := sorted(set(form.changed_data).difference(self.form.base_fields, custom.fields if custom else ())):
            logger.warning("The version of %s leaves out %s. Add such fields in `add_fields`.", type(self).__name__, ", ".join(unguarded))
        try:
            check_version(self.lock_request, shown, self._read_versions()[lock_name_of(form.instance.pk)])
        except Refused as refused:
            has_upload = any(form.add_prefix(name) in form.files for name in form.fields)
            has_custom_change = unguarded or (custom is not None and not submits_only(self.lock_request, custom, form.prefix))
            # Django detects changes by comparing with the stored values. If a colleague has saved a row that this user has not touched,
            # the row therefore looks changed, and saving it would undo the colleague's work. Skip such a row.
            if not form.errors and not has_upload and not has_custom_change and shown == self._version_of(form.instance):
                form.changed_data = []
            else:
                form.add_error(None, str(refused))
