# SPDX-License-Identifier: Apache-2.0
"""The lock of a form: what its page renders, and the check of its submission."""

from __future__ import annotations

import json
from copy import copy, deepcopy
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import quote

from django.conf import settings
from django.core.exceptions import PermissionDenied
from django.forms.utils import flatatt
from django.http import HttpResponse
from django.templatetags.static import static
from django.utils.html import format_html
from django.utils.translation import gettext

from .checks import VERSION_FIELD, Refused, check_not_locked, logger
from .form_values import extra_fields, missing_fields, overwritten_by, stable_values, unbound_copy
from .records import channel_of, deleted_with, lock_name_of, lock_rows, refreshed, values_of
from .service import is_enabled, login_token
from .texts import FORM_TEXTS, text_attributes
from .versions import AlreadySaved, Submission, Version, is_deleted

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Sequence

    from django.db.models import Model
    from django.forms import BaseModelFormSet, ModelForm
    from django.http import HttpRequest
    from django.utils.safestring import SafeString

TOKEN_PARAMETER = "lock-token"


def script_url(path: str, **options: object) -> str:
    """The URL of a static script, with its options in the fragment, because `Media` accepts only URLs before Django 4.1."""
    return f"{static(path)}#{quote(json.dumps(options, separators=(',', ':')))}"


def loader_url() -> str:
    return script_url(
        "rtm_locks/locks.js",
        service=settings.RTM_LOCKS_URL.rstrip("/"),
        unlocked=gettext(FORM_TEXTS["unlocked"]),
        unreachable=gettext("The lock service cannot be reached. Saving may fail until it is back."),
    )


def token_response(request: HttpRequest, model: type[Model], pk: object = None, *, take_over: bool = False) -> HttpResponse:
    """A login token with which a page can watch the locks of the model, and take that of one record."""
    # A page resumes the session of the previous page in its tab. It has to release that page's lock, which can be in any channel.
    allow = ["*=release", f"{channel_of(model)}=subscribe,get"]
    if pk is not None:
        rights = "create,acquire,revoke" if take_over else "create,acquire"
        allow.append(f"{channel_of(model)}/{lock_name_of(pk)}={rights}")
    token = login_token(request.user, allow)
    if hasattr(request, "session"):
        # An open page renews its token by itself. Saving the session would postpone the sign-out of a user who is idle.
        request.session.save = lambda *_, **__: None
    return HttpResponse(token, content_type="text/plain", headers={"Cache-Control": "no-store", "X-Content-Type-Options": "nosniff"})


@dataclass
class FormLock:
    """The lock of one record, for one request. The options are the attributes of `<rtm-lock>`."""

    request: HttpRequest
    record: Model
    take_over: bool = False
    lock_on_edit: bool = False
    warn_only: bool = False
    fail_open: bool = False
    version: str = ""
    is_repeat: bool = False

    def __post_init__(self) -> None:
        # Remember the primary key now, because validation writes the submitted values into the record, and may change the key.
        self._pk = self.record.pk

    @property
    def token(self) -> HttpResponse | None:
        """The response that the view must return if the request asks for a login token."""
        if not is_enabled() or self.request.method != "GET" or TOKEN_PARAMETER not in self.request.GET:
            return None
        return token_response(self.request, self.record._meta.model, self._pk, take_over=self.take_over)

    @property
    def script(self) -> SafeString:
        return format_html('<script defer src="{}"></script>', loader_url()) if is_enabled() else ""

    @property
    def attributes(self) -> SafeString:
        query = self.request.GET.copy()
        query[TOKEN_PARAMETER] = ""
        return flatatt(self.element_attributes(f"?{query.urlencode()}"))

    @property
    def version_field(self) -> SafeString:
        return format_html('<input type="hidden" name="{}" value="{}">', VERSION_FIELD, self.version)

    def element_attributes(self, token_url: str) -> dict[str, str]:
        lock = {"channel": channel_of(self.record._meta.model), "name": lock_name_of(self._pk), "token-url": token_url}
        flags = {"take-over": self.take_over, "lock-on-edit": self.lock_on_edit, "warn-only": self.warn_only, "fail-open": self.fail_open}
        return {**lock, **{name: "" for name, is_set in flags.items() if is_set}, **text_attributes(FORM_TEXTS)}


def lock_form(
    request: HttpRequest,
    form: ModelForm,
    *,
    formsets: Sequence[BaseModelFormSet] = (),
    take_over: bool = False,
    lock_on_edit: bool = False,
    warn_only: bool = False,
    fail_open: bool = False,
    build: Callable[[Model], ModelForm] | None = None,
    ignored_fields: Collection[str] = (),
) -> FormLock:
    """Locks the form of a stored record. A submission that must not be saved gets a form error.

    Call it before you validate the form and its formsets, in the transaction that saves. Read the record with `select_for_update`,
    because Django also writes back the columns that the form does not have. Do that for a GET too, and call this function right after you
    build the forms. The version cannot detect a write to a many-to-many field or to a formset's row between those two steps.

    `formsets` are the model formsets that the view saves with the form. The version then covers their rows, and a row that somebody else
    is editing cannot be changed. A repeated submission that adds or deletes rows gets the error "These changes have already been saved.",
    and sets `is_repeat` of the result, so that the view can redirect instead. A repeat is recognized by its values alone, so do not
    redirect if two users may each need to add an equal row.

    For fields that are not columns, the form is built again with only `instance`. If it needs more arguments, pass a function that returns
    the unbound form of a record: `build=lambda record: DocumentForm(instance=record, user=request.user)`.

    `ignored_fields` are left out of the version. The other options are the attributes of `<rtm-lock>`.
    """
    if not request.user.is_authenticated:
        raise PermissionDenied("Only a user who is signed in can lock a form.")
    if form.instance._state.adding:
        raise ValueError("A form for a new record needs no lock.")
    lock = FormLock(request, form.instance, take_over, lock_on_edit, warn_only, fail_open)
    if not is_enabled():
        return lock
    if not form.is_bound:
        lock.version = str(_read(form, form.instance, formsets, build, ignored_fields)[0])
        return lock
    if not formsets and any(name.endswith("-TOTAL_FORMS") for name in request.POST):
        logger.warning("The version of %s leaves out the formsets of its page. Pass `formsets` to lock_form.", type(form).__name__)
    # Render the submitted version again. If the page got the stored version, a stale form would be accepted at the second try.
    lock.version = request.POST.get(VERSION_FIELD, "")
    try:
        lock_rows([form.instance])
        record = refreshed(copy(form.instance))
        version, stored = (None, []) if record is None else _read(form, record, formsets, build, ignored_fields)
        submission = Submission(request, form.prefix, formsets, version, stored)
        submission.check_not_repeated()
        if not warn_only:
            rows = [row for formset in formsets for row in formset.forms if not row.instance._state.adding]
            changed = [row.instance for row in rows if row.has_changed()]
            deleted = deleted_with(row.instance for row in rows if is_deleted(row))
            check_not_locked(request, [form.instance, *changed, *deleted], fail_open=fail_open)
            _guard_new_key(request, form, fail_open=fail_open)
        submission.check_not_stale()
    except (AlreadySaved, Refused) as refused:
        lock.is_repeat = isinstance(refused, AlreadySaved)
        form.add_error(None, str(refused))
    return lock


def _guard_new_key(request: HttpRequest, form: ModelForm, *, fail_open: bool) -> None:
    """Makes the form invalid if it would overwrite a locked record. The key that it saves is known only after its validation."""
    old_pk, own_full_clean = form.instance.pk, form.full_clean

    def full_clean() -> None:
        own_full_clean()
        try:
            if overwritten := overwritten_by(form, old_pk):
                check_not_locked(request, overwritten, fail_open=fail_open)
        except Refused as refused:
            form.add_error(None, str(refused))

    form.full_clean = full_clean


def _read(
    form: ModelForm,
    record: Model,
    formsets: Sequence[BaseModelFormSet],
    build: Callable[[Model], ModelForm] | None,
    ignored: Collection[str],
) -> tuple[Version, list[ModelForm]]:
    """Returns the stored version, and unbound forms with the stored values. The list is empty if those forms lack a field of the view's.

    The forms are built again, because the view built its own forms before the rows were locked.
    """
    names = set(form.fields).difference(ignored)
    own: list[ModelForm] = []
    rows: list[ModelForm] = []

    def rebuild() -> list[ModelForm]:
        own[:] = _unbound_form(form, record, build)
        for unbound in own:
            # Keep the ignored fields, because a submission that changes one of them is not a repeat.
            unbound.fields = {name: field for name, field in unbound.fields.items() if name in form.fields}
        rows[:] = [row for formset in formsets for row in _unbound_rows(formset)]
        if form.is_bound:
            # The first build finds the rows and locks them, so the second build reads values that can no longer change.
            lock_rows(row.instance for row in rows)
        return [*own, *rows]

    version = Version.of(record, [*values_of(record, names), *stable_values(rebuild, ignored)])
    if unguarded := (extra_fields(form) & names).difference(*map(extra_fields, own)):
        logger.warning("The version of %s leaves out %s. Pass `build` to lock_form.", type(form).__name__, ", ".join(sorted(unguarded)))
    has_all_row_fields = _check_row_fields(formsets, rows, ignored)
    has_all_own_fields = own and own[0].fields.keys() == form.fields.keys() and not missing_fields(form, own[0])
    return version, [*own, *rows] if has_all_own_fields and has_all_row_fields else []


def _check_row_fields(formsets: Sequence[BaseModelFormSet], rebuilt: Sequence[ModelForm], ignored: Collection[str]) -> bool:
    """Warns of fields that the view or the `__init__` of a formset has added to its rows, and returns whether there are none."""
    twins = {(type(row), row.instance.pk): row for row in rebuilt}
    is_complete = True
    for formset in formsets:
        pairs = [(row, twin) for row in formset.initial_forms if (twin := twins.get((type(row), row.instance.pk)))]
        if missing := sorted({name for pair in pairs for name in missing_fields(*pair)}.difference(ignored)):
            logger.warning("The version of %s leaves out %s. Add such fields in `add_fields`.", type(formset).__name__, ", ".join(missing))
            is_complete = False
    return is_complete


def _unbound_form(form: ModelForm, record: Model, build: Callable[[Model], ModelForm] | None) -> list[ModelForm]:
    if build:
        return [build(deepcopy(record))]
    try:
        return [type(form)(instance=deepcopy(record))]
    except Exception:
        # The form may need more arguments than `instance`, and can then raise any exception.
        return []


def _unbound_rows(formset: BaseModelFormSet) -> list[ModelForm]:
    """Unbound forms for the stored rows, which are read again."""
    unbound = unbound_copy(formset)
    vars(unbound).pop("_queryset", None)
    # An override of `get_queryset` may slice or sort the rows, so the copy has to start from the same queryset as the original.
    rows = (formset.model._default_manager if formset.queryset is None else formset.queryset).all()
    unbound.queryset = rows.using(rows.select_for_update().db) if formset.is_bound else rows
    return list(unbound.initial_forms)
