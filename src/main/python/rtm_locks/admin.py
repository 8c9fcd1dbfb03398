# SPDX-License-Identifier: Apache-2.0
"""Edit locks for the Django admin."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

from django.contrib import admin, messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.options import TO_FIELD_VAR
from django.contrib.admin.utils import NestedObjects, flatten_fieldsets, unquote
from django.db import transaction
from django.forms import BooleanField
from django.http import HttpResponseRedirect
from django.template.response import TemplateResponse
from django.utils.html import format_html
from django.utils.translation import gettext_lazy

from .checks import Refused, check_not_locked
from .forms import TOKEN_PARAMETER, FormLock, hidden_field, script_tag, token_response
from .formsets import guarded, row_version_field
from .records import channel_of, database_of, lock_name_of, values_of, version_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from django.db.models import Model, QuerySet
    from django.forms import BaseModelFormSet, ModelForm
    from django.http import HttpRequest, HttpResponse
    from django.utils.safestring import SafeString

# The attribute of a request that carries a refusal from `changeform_view` to `get_form`.
REFUSAL = "_rtm_locks_refusal"
# The change form, the list and the confirmation of a deletion each have one of these in their context.
PAGES = {"adminform", "cl", "deleted_objects"}


class LockMixin(admin.ModelAdmin):
    """Locks the change form, shows the editors in the list, and refuses writes to records that somebody else is editing."""

    lock_on_edit = False
    lock_warn_only = False
    lock_fail_open = False

    def has_take_over_permission(self, request: HttpRequest, obj: Model) -> bool:
        """Whoever may delete a record may also take it from its editor."""
        return bool(self.has_delete_permission(request, obj))

    def get_lock_values(self, request: HttpRequest, obj: Model) -> list[object]:
        """All that the form and its inlines can overwrite. The form is stale once this has changed."""
        names = set(flatten_fieldsets(self.get_fieldsets(request, obj))) - set(self.get_readonly_fields(request, obj))
        values = values_of(obj, names)
        for formset, inline in self.get_formsets_with_inlines(request, obj):
            if inline.has_change_permission(request, obj):
                rows = formset(**self._unbound_formset_kwargs(request, obj, inline)).get_queryset().using(obj._state.db)
                values.append(sorted((values_of(row, formset.form.base_fields) for row in rows), key=lambda row: str(row[0])))
        return values

    def _unbound_formset_kwargs(self, request: HttpRequest, obj: Model, inline: Any) -> dict[str, Any]:
        if not hasattr(self, "get_formset_kwargs"):  # Django 3.2
            return {"instance": obj, "queryset": inline.get_queryset(request)}
        kwargs = self.get_formset_kwargs(request, obj, inline, "version")
        return {name: value for name, value in kwargs.items() if name not in ("data", "files", "save_as_new")}

    # The change form

    def changeform_view(
        self, request: HttpRequest, object_id: str | None = None, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        view = partial(super().changeform_view, request, object_id, form_url, extra_context)
        record = None if "_saveasnew" in request.POST else self._find(request, object_id)
        if record is None or not self.has_change_permission(request, record):
            return view()
        lock = self._lock_of(request, record)
        if token := lock.token:
            return token
        if request.method != "POST":
            # Before the form is read: a save in between then makes it stale instead of being overwritten.
            lock.version = version_of(self.get_lock_values(request, record))
            return _with_lock(view(), lock)

        def stored_version(locked: Model) -> str:
            # The admin's own queryset may add what its methods need, but it may also read from a replica that lags.
            found = self._find(request, object_id)
            return version_of(self.get_lock_values(request, found if found and found._state.db == locked._state.db else locked))

        with transaction.atomic(using=database_of(record)):
            setattr(request, REFUSAL, lock.refusal(stored_version))
            return _with_lock(view(), lock)

    def get_form(self, request: HttpRequest, obj: Model | None = None, change: bool = False, **kwargs: Any) -> type[ModelForm]:
        form: type[ModelForm] = super().get_form(request, obj, change=change, **kwargs)
        refusal = getattr(request, REFUSAL, None)
        return _refusing(form, refusal) if refusal else form

    def save_form(self, request: HttpRequest, form: ModelForm, change: bool) -> Model:
        """For an admin whose own `get_form` does not call `super`."""
        if refusal := getattr(request, REFUSAL, None):
            raise Refused(refusal)
        return super().save_form(request, form, change)

    def get_formsets_with_inlines(self, request: HttpRequest, obj: Model | None = None) -> Iterator[tuple[type[BaseModelFormSet], Any]]:
        for formset, inline in super().get_formsets_with_inlines(request, obj):
            yield guarded(formset, partial(self._check, request)), inline

    # The list

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        if self.has_view_or_change_permission(request) and (token := token_response(request, self.model)):
            return token
        view = partial(super().changelist_view, request, extra_context)
        if "_save" in request.POST:
            view = transaction.atomic(using=self.get_queryset(request).select_for_update().db)(view)
        return _with_lock(view(), None)

    def get_list_display(self, request: HttpRequest) -> list[Any]:
        @admin.display(description=gettext_lazy("Editor"))
        def lock_owner(record: Model) -> SafeString:
            name = row_version_field(record)
            version = request.POST.get(name) or version_of(values_of(record, self.list_editable))
            cell = '<rtm-lock-owner channel="{}" name="{}" token-url="?{}"></rtm-lock-owner>{}'
            field = hidden_field(name, version) if self.list_editable else ""
            return format_html(cell, channel_of(self.model), lock_name_of(record.pk), TOKEN_PARAMETER, field)

        return [*super().get_list_display(request), lock_owner]

    def get_changelist_formset(self, request: HttpRequest, **kwargs: Any) -> type[BaseModelFormSet]:
        return guarded(super().get_changelist_formset(request, **kwargs), partial(self._check, request), self.list_editable)

    def response_action(self, request: HttpRequest, queryset: QuerySet) -> HttpResponse | None:
        actions = self.get_actions(request)
        chosen = {name: actions[name][0] for name in request.POST.getlist("action") if name in actions}
        is_all = BooleanField(required=False).clean(request.POST.get("select_across"))
        selected = queryset if is_all else queryset.filter(pk__in=request.POST.getlist(ACTION_CHECKBOX_NAME))
        try:
            if "delete_selected" in chosen:
                self._check(request, self._with_cascade(selected))
            elif any(list(getattr(action, "allowed_permissions", [])) != ["view"] for action in chosen.values()):
                self._check(request, selected)
        except Refused as refused:
            return self._refuse(request, refused)
        return super().response_action(request, queryset)

    # Deleting

    def delete_view(self, request: HttpRequest, object_id: str, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        view = partial(super().delete_view, request, object_id, extra_context)
        record = self._find(request, object_id)
        if record is None or self.lock_warn_only or not self.has_delete_permission(request, record):
            return view()
        # The confirmation page holds the lock, or it would pass to a waiting user as soon as its owner leaves the form.
        lock = replace(self._lock_of(request, record), lock_on_edit=False)
        if token := lock.token:
            return token
        try:
            if request.POST:
                self._check(request, self._with_cascade([record]))
        except Refused as refused:
            return self._refuse(request, refused)
        return _with_lock(view(), lock)

    def _with_cascade(self, records: Iterable[Model]) -> list[Model]:
        if not (roots := list(records)):
            return []
        collector = NestedObjects(using=database_of(roots[0]))
        collector.collect(roots)
        return [record for model, deleted in collector.model_objs.items() if not model._meta.auto_created for record in deleted]

    def _find(self, request: HttpRequest, object_id: str | None) -> Model | None:
        to_field = request.POST.get(TO_FIELD_VAR, request.GET.get(TO_FIELD_VAR))
        if object_id is None or (to_field and not self.to_field_allowed(request, to_field)):
            return None
        return self.get_object(request, unquote(object_id), to_field)

    def _lock_of(self, request: HttpRequest, record: Model) -> FormLock:
        take_over = self.has_take_over_permission(request, record)
        return FormLock(request, record, take_over, self.lock_on_edit, self.lock_warn_only, self.lock_fail_open)

    def _check(self, request: HttpRequest, records: Iterable[Model]) -> None:
        if not self.lock_warn_only:
            check_not_locked(request, records, fail_open=self.lock_fail_open)

    def _refuse(self, request: HttpRequest, refused: Refused) -> HttpResponse:
        self.message_user(request, str(refused), messages.ERROR)
        return HttpResponseRedirect(request.get_full_path())


def _refusing(form: type[ModelForm], refusal: str) -> type[ModelForm]:
    """A refusal is an ordinary form error, so the user keeps their text."""

    def full_clean(self: ModelForm) -> None:
        form.full_clean(self)
        if self.is_bound:
            self.add_error(None, refusal)

    refusing: type[ModelForm] = type(form.__name__, (form,), {"full_clean": full_clean, "__module__": form.__module__})
    refusing.base_fields = form.base_fields
    return refusing


def _with_lock(response: HttpResponse, lock: FormLock | None) -> HttpResponse:
    """Extends whichever template the admin has chosen, so that a project's own templates keep working."""
    if isinstance(response, TemplateResponse) and PAGES.intersection(response.context_data or ()):
        base = response.resolve_template(response.template_name)
        response.context_data.update(rtm_locks_base=base, rtm_locks_script=script_tag(), rtm_lock=lock)
        response.template_name = "rtm_locks/admin_page.html"
    return response
