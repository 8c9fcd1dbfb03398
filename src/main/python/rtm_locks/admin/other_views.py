# SPDX-License-Identifier: Apache-2.0
"""Guards the views that a project or another package adds to an admin, such as an import or a tree move.

Such a view may write in any way, so the guard looks at the result. While other users are editing records of the model, it runs the view in
a transaction, and rolls that back if one of those records has changed.
"""

from __future__ import annotations

import re
import sys
from copy import copy
from functools import partial, wraps
from typing import TYPE_CHECKING, Any

from django.contrib import messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.db import connections, transaction
from django.http import HttpResponseForbidden
from django.urls import URLResolver, reverse

from ..checks import Refused, find_taken, logger, refuse_if_any
from ..records import lock_rows, refreshed, values_of
from .base import Guard

# Django marks a class-based view as asynchronous. Before Python 3.12, only the function of `asyncio` recognizes that mark.
if sys.version_info >= (3, 12):
    from inspect import iscoroutinefunction
else:
    from asyncio import iscoroutinefunction

if TYPE_CHECKING:
    from collections.abc import Callable

    from django.db.models import Model
    from django.http import HttpRequest, HttpResponse
    from django.urls import URLPattern

WRITE = re.compile(r"\b(INSERT\b.*\bINTO|UPDATE\b.*\bSET|DELETE\s+FROM|MERGE\s+INTO|REPLACE\s+INTO|TRUNCATE)\s", re.IGNORECASE | re.DOTALL)
GUARDED_ELSEWHERE = ("add", "change", "delete", "history", "lock_token")


class OtherViewsGuard(Guard):
    @property
    def urls(self) -> list[URLPattern | URLResolver]:
        return [self._lock_guard_route(route) for route in super().urls]

    def _lock_guard_route(self, route: URLPattern | URLResolver) -> URLPattern | URLResolver:
        if isinstance(route, URLResolver):
            routes = [self._lock_guard_route(each) for each in route.url_patterns]
            return URLResolver(route.pattern, routes, route.default_kwargs, route.app_name, route.namespace)
        if route.name in map(self._lock_url_name, GUARDED_ELSEWHERE):
            return route
        if iscoroutinefunction(route.callback):
            logger.warning("The asynchronous view '%s' of %s ignores locks. Call check_not_locked before it writes.", route.pattern, self)
            return route
        is_list = route.name == self._lock_url_name("changelist")

        @wraps(route.callback)
        def guarded_view(request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
            view = partial(route.callback, request, *args, **kwargs)
            # Django's own requests to the list are guarded elsewhere. Other POSTs are checked here, because some packages send their
            # commands to the list's URL.
            is_stock = is_list and (request.method != "POST" or "_save" in request.POST or ACTION_CHECKBOX_NAME in request.POST)
            if is_stock or not self._lock_is_enforced() or not self.admin_site.has_permission(request):
                return view()
            try:
                return self._lock_run_watched(request, view)
            except Refused as refused:
                return self._lock_report_rollback(request, refused)

        guarded = copy(route)
        guarded.callback = guarded_view
        return guarded

    def _lock_run_watched(self, request: HttpRequest, view: Callable[[], HttpResponse]) -> HttpResponse:
        database = self._lock_database(request)
        try:
            watch = Watch(find_taken(request, self.model._base_manager.using(database), fail_open=self.lock_fail_open))
        except Refused as outage:
            watch = Watch([], outage)
        if not watch.taken and not watch.outage:
            return view()
        with transaction.atomic(using=database):
            with connections[database].execute_wrapper(watch):
                response = view()
            if not transaction.get_rollback(using=database):
                watch.check()
        return response

    def _lock_report_rollback(self, request: HttpRequest, refused: Refused) -> HttpResponse:
        # The view may have moved the session to a new row, as a change of password does. The rollback has removed that row.
        if request.session.modified:
            request.session.cycle_key()
        # Consume the pending messages, so that the user does not see the success message of a view that was rolled back.
        list(messages.get_messages(request))
        changelist = reverse(f"admin:{self._lock_url_name('changelist')}", current_app=self.admin_site.name)
        redirect = self._lock_refuse(request, refused, changelist)
        # Answer a script with 403, because it would follow the redirect and mistake the resulting status for a success.
        is_from_script = "X-Requested-With" in request.headers or request.headers.get("Sec-Fetch-Mode", "navigate") != "navigate"
        return HttpResponseForbidden(str(refused), content_type="text/plain; charset=utf-8") if is_from_script else redirect


class Watch:
    """Notes the values of other users' records before a view's first write. A view that only reads locks no row, and is never refused."""

    def __init__(self, taken: list[tuple[Model, str]], outage: Refused | None = None) -> None:
        self.taken = taken
        self.outage = outage
        self.has_written = False
        self.before: list[object] = []

    def __call__(self, execute: Callable[..., object], sql: object, *args: object) -> object:
        if not self.has_written and WRITE.search(str(sql)):
            self.has_written = True
            lock_rows(record for record, _ in self.taken)
            self.before = [_editable_values(record) for record, _ in self.taken]
        return execute(sql, *args)

    def check(self) -> None:
        if self.has_written and self.outage:
            raise self.outage
        refuse_if_any([(record, owner) for (record, owner), before in zip(self.taken, self.before) if _editable_values(record) != before])


def _editable_values(record: Model) -> object:
    stored = refreshed(copy(record))
    return None if stored is None else values_of(stored, [field.name for field in record._meta.get_fields() if field.editable])
