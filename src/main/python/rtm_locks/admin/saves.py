# SPDX-License-Identifier: Apache-2.0
"""Tells the page that follows a save about it, so that the browser can delete its drafts of that form."""

from __future__ import annotations

from typing import TYPE_CHECKING
from urllib.parse import unquote, urljoin, urlsplit

from ..records import channel_of, lock_name_of

if TYPE_CHECKING:
    from django.db.models import Model
    from django.http import HttpRequest, HttpResponse

SESSION_KEY = "rtm_locks.saved"


def note_save(request: HttpRequest) -> None:
    request._rtm_locks_saved = True


def remember_save(request: HttpRequest, response: HttpResponse, record: Model | None) -> HttpResponse:
    """If the request has saved the form of this record, notes that in the session for the page to which the response redirects.

    The note names the record, because after "Save as new" that page belongs to another record.
    """
    if record is not None and hasattr(request, "_rtm_locks_saved") and hasattr(request, "session") and response.has_header("Location"):
        next_path = unquote(urlsplit(urljoin(request.get_full_path(), response["Location"])).path)
        request.session[SESSION_KEY] = [next_path, channel_of(record._meta.model), lock_name_of(record.pk)]
    return response


def take_save(request: HttpRequest, model: type[Model]) -> str | None:
    """The name of the lock whose form was saved on the way to this page. Only the first call returns it."""
    path, channel, name = getattr(request, "session", {}).pop(SESSION_KEY, [None] * 3)
    return str(name) if (request.method, request.path, channel_of(model)) == ("GET", path, channel) else None
