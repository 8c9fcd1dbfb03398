# SPDX-License-Identifier: Apache-2.0
"""What the guards of an admin share: its options, its script, and the login tokens of its pages."""

from __future__ import annotations

from copy import copy
from typing import TYPE_CHECKING, Any

from django.contrib import admin, messages
from django.contrib.admin.options import TO_FIELD_VAR
from django.contrib.admin.utils import quote, unquote
from django.contrib.messages.storage.base import BaseStorage
from django.core.exceptions import PermissionDenied, ValidationError
from django.db.models import QuerySet
from django.forms import Media
from django.http import Http404, HttpResponseRedirect, QueryDict
from django.urls import NoReverseMatch, path, reverse
from django.utils.datastructures import MultiValueDict

from ..checks import check_not_locked, has_met_outage, logger
from ..forms import FormLock, loader_url, script_url, token_response
from ..records import HASHED_NAME, channel_of, deleted_with, keys_of, lock_name_of, root_of
from ..service import is_enabled
from .system_checks import check_admin

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from django.core.checks import CheckMessage
    from django.db.models import Model
    from django.http import HttpRequest, HttpResponse
    from django.urls import URLPattern, URLResolver

    from ..checks import Refused


class Guard(admin.ModelAdmin):
    """The base of all guards. Private names begin with `_lock`, so that they do not clash with those of other packages' mixins."""

    # If true, opening a record blocks nobody, because the form takes the lock only at the first change.
    lock_on_edit = False
    # If true, nobody is blocked. The status bar shows who else is editing, and the first save wins.
    lock_warn_only = False
    # If true, everybody can save while the service is down, unless their form is stale.
    lock_fail_open = False
    # The names of fields that the version leaves out, such as one whose initial value changes by itself.
    lock_ignored_fields: Collection[str] = ()

    def has_take_over_permission(self, request: HttpRequest, obj: Model) -> bool:
        """Whoever may delete a record may also take it from its editor."""
        return bool(self.has_delete_permission(request, obj))

    def check(self, **kwargs: Any) -> list[CheckMessage]:
        return [*super().check(**kwargs), *check_admin(self, Guard)]

    @property
    def media(self) -> Media:
        return super().media + (Media(js=[loader_url()]) if is_enabled() else Media())

    @property
    def urls(self) -> list[URLPattern | URLResolver]:
        """Overrides `urls` instead of `get_urls`, so that the token routes precede those that any subclass adds."""
        view, name = self.admin_site.admin_view(self._lock_token_view), self._lock_url_name("lock_token")
        return [path("lock-token/", view, name=name), path("<path:object_id>/lock-token/", view, name=name), *super().urls]

    def _lock_url_name(self, view: str) -> str:
        return f"{self.opts.app_label}_{self.opts.model_name}_{view}"

    def _lock_token_url(self, request: HttpRequest, *object_id: object) -> str | None:
        try:
            url: str = reverse(f"admin:{self._lock_url_name('lock_token')}", args=object_id, current_app=self.admin_site.name)
        except NoReverseMatch:
            logger.warning("The pages of %s cannot take locks. Register it with an admin site that is in your URLs.", self)
            return None
        # Pass the page's query string on, because `get_object` and the permissions may depend on it.
        return f"{url}?{request.GET.urlencode()}" if request.GET else url

    def _lock_token_view(self, request: HttpRequest, object_id: str | None = None, **_: object) -> HttpResponse:
        if not is_enabled():
            raise Http404
        if object_id is None:
            if self.has_view_or_change_permission(request):
                return token_response(request, self.model)
        elif (record := self._lock_find(request, object_id)) is not None:
            if self.has_change_permission(request, record) or self.has_delete_permission(request, record):
                return token_response(request, self.model, record.pk, take_over=self.has_take_over_permission(request, record))
        # A form that recovers a deleted record, as in django-reversion, needs the lock of a key that no record has.
        elif self.has_change_permission(request) and _is_unused_key(self.model, self._lock_database(request), unquote(object_id)):
            return token_response(request, self.model, unquote(object_id))
        raise PermissionDenied

    def _lock_find(self, request: HttpRequest, object_id: str | None, page: HttpRequest | None = None) -> Model | None:
        """Calls `get_object` with a copy of the request, because an override may add messages to it or cache the record on it."""
        to_field = request.POST.get(TO_FIELD_VAR, request.GET.get(TO_FIELD_VAR))
        if object_id is None or (to_field and not self.to_field_allowed(request, to_field)):
            return None
        return self.get_object(page or as_get(request), unquote(object_id), to_field)

    def _lock_of(self, request: HttpRequest, record: Model) -> FormLock:
        take_over = self.has_take_over_permission(request, record)
        return FormLock(request, record, take_over, self.lock_on_edit, self.lock_warn_only, self.lock_fail_open)

    def _lock_media(self, lock: FormLock, object_id: str | None, *, saved: str | None = None) -> Media:
        """The scripts that put the form of a page into `<rtm-lock>`. `saved` names the lock whose form has just been saved."""
        token_url = self._lock_token_url(lock.request, object_id or quote(lock.record.pk))
        if token_url is None:
            return Media()
        attributes = lock.element_attributes(token_url)
        if saved == attributes["name"]:
            attributes["saved"], saved = "", None
        confirmation = saved and self._lock_confirming_attributes(saved, token_url)
        wrapper = script_url("rtm_locks/admin.js", attributes=attributes, version=lock.version, confirmation=confirmation)
        return Media(js=[wrapper, loader_url()], css={"all": ["rtm_locks/admin.css"]})

    def _lock_confirmation(self, request: HttpRequest, saved: str) -> Media:
        """The scripts that confirm a save on a page without a lock, as after "Save and add another"."""
        token_url = self._lock_token_url(request)
        if token_url is None:
            return Media()
        return Media(js=[script_url("rtm_locks/admin.js", confirmation=self._lock_confirming_attributes(saved, token_url)), loader_url()])

    def _lock_confirming_attributes(self, saved: str, token_url: str) -> dict[str, str]:
        return {"channel": channel_of(self.model), "name": saved, "token-url": token_url, "saved": "", "hidden": ""}

    def _lock_database(self, request: HttpRequest) -> str:
        return str(self.get_queryset(request).select_for_update().db)

    def _lock_is_enforced(self) -> bool:
        return is_enabled() and not self.lock_warn_only

    def _lock_check(self, request: HttpRequest, records: Iterable[Model]) -> None:
        if self._lock_is_enforced():
            check_not_locked(request, records, fail_open=self.lock_fail_open)

    def _lock_check_deletion(self, request: HttpRequest, records: Iterable[Model]) -> None:
        if deleted := deleted_with(records):
            self._lock_check(request, deleted)

    def _lock_refuse(self, request: HttpRequest, refused: Refused, url: str | None = None) -> HttpResponse:
        self.message_user(request, str(refused), messages.ERROR)
        return HttpResponseRedirect(url or request.get_full_path())


def report_if_unlocked(request: HttpRequest) -> None:
    """Warns of a submission without the ticket that `<rtm-lock>` adds, except during an outage, when the element cannot be loaded."""
    if "lock_ticket" not in request.POST and not has_met_outage(request):
        logger.warning("The page %s took no lock. Render {{ media }} in its template, and run collectstatic.", request.path)


def as_get(request: HttpRequest) -> HttpRequest:
    """A copy of the request, as a GET of the same page. Messages that the admin adds to the copy are dropped."""
    page = copy(request)
    page.method, page.POST, page._files = "GET", QueryDict(), MultiValueDict()
    page._messages, page._rtm_locks_edit = BaseStorage(page), None
    return page


def _is_unused_key(model: type[Model], database: str, pk: str) -> bool:
    rows = QuerySet(root_of(model), using=database)
    try:
        if rows.filter(pk=pk).exists():
            return False
    except (ValidationError, ValueError):
        return False
    # A key that looks like a hash could be the lock name of a record that has another key.
    return not (HASHED_NAME.fullmatch(pk) and pk in map(lock_name_of, keys_of(rows)))
