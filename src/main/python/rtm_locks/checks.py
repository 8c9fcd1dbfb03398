# SPDX-License-Identifier: Apache-2.0
"""The two checks that guard a write: no other user may hold the record's lock, and the form must have the stored version."""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING

from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.utils.translation import gettext

from .records import channel_of, keys_named, lock_name_of
from .service import ServiceError, is_enabled, other_owners

if TYPE_CHECKING:
    from collections.abc import Iterable

    from django.db.models import Model
    from django.http import HttpRequest

VERSION_FIELD = "lock_version"
NAMED_RECORDS_MAX = 5
TIMEOUT_SECONDS = 5
FAIL_OPEN_TIMEOUT_SECONDS = 2
ADVICE_FOR_TESTS = "To run tests without locks, set RTM_LOCKS_ENABLED = False."

logger = logging.getLogger("rtm_locks")


class Refused(PermissionDenied):
    """A write must not happen. The message is meant for the user. Django answers with 403 unless the view catches it."""


def check_version(request: HttpRequest, submitted: str | None, stored: str | None) -> None:
    if submitted is None:
        advice = "Render {{ media }} in a template of the admin, and {{ lock.version_field }} in any other."
        logger.warning("The form of %s has submitted no version. %s %s", request.path, advice, ADVICE_FOR_TESTS)
        raise Refused(gettext("Nothing was saved, because the form has sent no version. The log says why."))
    if submitted != stored:
        raise Refused(
            gettext("Nothing was saved, because this has been changed since you opened it. Open it again for the latest version.")
        )


def check_not_locked(request: HttpRequest, records: Iterable[Model], *, fail_open: bool = False) -> None:
    """Raises `Refused` if another user holds the lock of one of the records. Sends one request for each model, and takes no lock.

    With `fail_open`, the check passes while the service is down.

    A script or a job can pass a new `HttpRequest()` whose `user` is `AnonymousUser()`. Every user's lock then counts. Create a request for
    each call, because a request that has once found the service down does not try it again.
    """
    if is_enabled():
        refuse_if_any(find_taken(request, records, fail_open=fail_open))


def refuse_if_any(taken: list[tuple[Model, str]]) -> None:
    if taken:
        named = [gettext("%(owner)s is editing “%(record)s”") % {"owner": owner, "record": record} for record, owner in taken]
        more = ", …" if len(named) > NAMED_RECORDS_MAX else ""
        raise Refused(gettext("Nothing was changed, because %s.") % (", ".join(named[:NAMED_RECORDS_MAX]) + more))


def find_taken(request: HttpRequest, records: Iterable[Model], *, fail_open: bool) -> list[tuple[Model, str]]:
    """The records that other users are editing, each with its editor's name. If the service is down, a request waits for it only once."""
    if not has_met_outage(request):
        find = _taken_in_queryset if isinstance(records, QuerySet) else _taken_among
        try:
            return find(request, records, FAIL_OPEN_TIMEOUT_SECONDS if fail_open else TIMEOUT_SECONDS)
        except ServiceError as error:
            logger.warning("Cannot check who holds a lock: %s. %s", error, ADVICE_FOR_TESTS)
            if not error.is_down:
                raise Refused(gettext("Nothing was changed, because the lock service has refused the check. The log says why.")) from error
            request._rtm_locks_outage = True
    if not fail_open:
        raise Refused(gettext("Nothing was changed, because the lock service cannot be reached. Try again later."))
    return []


def has_met_outage(request: HttpRequest) -> bool:
    return hasattr(request, "_rtm_locks_outage")


def _taken_among(request: HttpRequest, records: Iterable[Model], timeout_seconds: float) -> list[tuple[Model, str]]:
    channels: dict[str, dict[str, Model]] = {}
    for record in records:
        channels.setdefault(channel_of(record._meta.model), {})[lock_name_of(record.pk)] = record
    taken = []
    for channel, by_name in channels.items():
        owners = other_owners(request.user, channel, next(iter(by_name)) if len(by_name) == 1 else None, timeout_seconds)
        taken += [(by_name[name], owner) for name, owner in owners.items() if name in by_name]
    return taken


def _taken_in_queryset(request: HttpRequest, records: QuerySet, timeout_seconds: float) -> list[tuple[Model, str]]:
    """The queryset can be a whole table, so this loads only the records that other users have locked."""
    owners = other_owners(request.user, channel_of(records.model), None, timeout_seconds)
    pks = keys_named(records, owners) if owners else []
    stored = records.model._base_manager.using(records.db).filter(pk__in=pks)
    return [(record, owners[lock_name_of(record.pk)]) for record in stored] if pks else []
