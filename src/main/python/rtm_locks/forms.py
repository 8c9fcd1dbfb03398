# SPDX-License-Identifier: Apache-2.0
"""The lock of a form: what its page renders, and the check of its submission."""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from django.conf import settings
from django.core.exceptions import PermissionDenied
from django.forms.utils import flatatt
from django.http import HttpResponse
from django.templatetags.static import static
from django.utils.html import format_html

from .checks import VERSION_FIELD, Refused, check_not_locked, check_version
from .records import channel_of, database_of, lock_name_of, select_for_update, values_of, version_of
from .service import login_token

if TYPE_CHECKING:
    from collections.abc import Callable

    from django.db.models import Model
    from django.forms import ModelForm
    from django.http import HttpRequest
    from django.utils.safestring import SafeString

TOKEN_PARAMETER = "lock-token"


def script_tag() -> SafeString:
    return format_html(
        '<script defer src="{}" data-service="{}"></script>', static("rtm_locks/locks.js"), settings.RTM_LOCKS_URL.rstrip("/")
    )


def hidden_field(name: str, value: str) -> SafeString:
    return format_html('<input type="hidden" name="{}" value="{}">', name, value)


def token_response(request: HttpRequest, model: type[Model], *rights: str) -> HttpResponse | None:
    """Answers a page that asks its own URL for a login token, so the permission checks of its view apply. None for other requests."""
    if request.method != "GET" or TOKEN_PARAMETER not in request.GET:
        return None
    # A page takes over the session of the previous one, and has to release its lock.
    token = login_token(request.user, ["*=release", f"{channel_of(model)}=subscribe,get", *rights])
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

    @property
    def token(self) -> HttpResponse | None:
        """The response that the view must return if the request asks for a login token."""
        model = self.record._meta.model
        rights = "create,acquire,revoke" if self.take_over else "create,acquire"
        return token_response(self.request, model, f"{channel_of(model)}/{lock_name_of(self.record.pk)}={rights}")

    @property
    def script(self) -> SafeString:
        return script_tag()

    @property
    def attributes(self) -> SafeString:
        query = self.request.GET.copy()
        query[TOKEN_PARAMETER] = ""
        lock = {"channel": channel_of(self.record._meta.model), "name": lock_name_of(self.record.pk), "token-url": f"?{query.urlencode()}"}
        flags = {"take-over": self.take_over, "lock-on-edit": self.lock_on_edit, "warn-only": self.warn_only, "fail-open": self.fail_open}
        return flatatt({**lock, **dict.fromkeys((name for name, is_set in flags.items() if is_set), "")})

    @property
    def version_field(self) -> SafeString:
        return hidden_field(VERSION_FIELD, self.version)

    def refusal(self, version_of_stored: Callable[[Model], str]) -> str | None:
        """Checks a submission, and locks the row until the transaction ends. Returns why it must not be saved."""
        # With the stored version, a form that was refused as stale would be accepted at the second try.
        self.version = self.request.POST.get(VERSION_FIELD, "")
        try:
            if not self.warn_only:
                check_not_locked(self.request, [self.record], fail_open=self.fail_open)
            stored = select_for_update(self.record._meta.model, database_of(self.record), [self.record.pk]).get(self.record.pk)
            check_version(self.version, None if stored is None else version_of_stored(stored))
        except Refused as refused:
            return str(refused)
        return None


def lock_form(
    request: HttpRequest,
    form: ModelForm,
    *,
    take_over: bool = False,
    lock_on_edit: bool = False,
    warn_only: bool = False,
    fail_open: bool = False,
) -> FormLock:
    """Locks the form of a stored record. A submission that must not be saved gets a form error.

    Call it before `form.is_valid()`, in the transaction that saves.
    """
    if not request.user.is_authenticated:
        raise PermissionDenied("Only a user who is signed in can lock a form.")
    if form.instance._state.adding:
        raise ValueError("A form for a new record needs no lock.")
    lock = FormLock(request, form.instance, take_over, lock_on_edit, warn_only, fail_open)

    def version(record: Model) -> str:
        return version_of(values_of(record, form.fields))

    if not form.is_bound:
        lock.version = version(form.instance)
    elif refusal := lock.refusal(version):
        form.add_error(None, refusal)
    return lock
