# SPDX-License-Identifier: Apache-2.0
"""Guards the page that deletes one record."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Any

from ..checks import Refused
from .base import Guard, report_if_unlocked

if TYPE_CHECKING:
    from django.http import HttpRequest, HttpResponse


class DeletionGuard(Guard):
    def delete_view(self, request: HttpRequest, object_id: str, *args: Any, **kwargs: Any) -> HttpResponse:
        record = self._lock_find(request, object_id) if request.POST and self._lock_is_enforced() else None
        if record is not None and self.has_delete_permission(request, record):
            try:
                self._lock_check_deletion(request, [record])
            except Refused as refused:
                return self._lock_refuse(request, refused)
            finally:
                report_if_unlocked(request)
        return super().delete_view(request, object_id, *args, **kwargs)

    def render_delete_form(self, request: HttpRequest, context: dict[str, Any], *args: Any, **kwargs: Any) -> HttpResponse:
        """The confirmation page holds the lock too. Otherwise a waiting user would get the lock as soon as its owner leaves the form."""
        response = super().render_delete_form(request, context, *args, **kwargs)
        if self._lock_is_enforced():
            lock = replace(self._lock_of(request, context["object"]), lock_on_edit=False)
            object_id = request.resolver_match and request.resolver_match.kwargs.get("object_id")
            # The call above puts the media into the context. The template is rendered later, so the context can still be changed.
            context["media"] = context.get("media", self.media) + self._lock_media(lock, object_id)
        return response
