# SPDX-License-Identifier: Apache-2.0
"""The two rules that guard a write."""

from __future__ import annotations

import logging
from typing import TYPE_CHECKING

from django.core.exceptions import PermissionDenied
from django.db.models import QuerySet
from django.utils.translation import gettext

from .records import channel_of, lock_name_of
from .service import ServiceError, other_owners

if TYPE_CHECKING:
    from collections.abc import Iterable

    from django.db.models import Model
    from django.http import HttpRequest

VERSION_FIELD = "lock_version"
NAMED_RECORDS_MAX = 5

logger = logging.getLogger("rtm_locks")


class Refused(PermissionDenied):
    """A write must not happen. The message is meant for the user. Django answers with 403 unless the view catches it."""


def check_version(submitted: str | None, stored: str | None) -> None:
    if submitted is None or submitted != stored:
        raise Refused(
            gettext("Nothing was saved, because this has been changed since you opened it. Open it again for the latest version.")
        )


def check_not_locked(request: HttpRequest, records: Iterable[Model], *, fail_open: bool = False) -> None:
    """Raises `Refused` if another user holds the lock of one of the records. Sends one request for each model.

    With `fail_open`, the check passes while the service is down.
    """
    try:
        taken = _taken_in_queryset(request, records) if isinstance(records, QuerySet) else _taken_among(request, records)
    except ServiceError as error:
        logger.warning("Cannot check who holds a lock: %s", error)
        if not error.is_down:
            raise Refused(gettext("Nothing was changed, because the lock service has refused the check. The log says why.")) from error
        if not fail_open:
            raise Refused(gettext("Nothing was changed, because the lock service cannot be reached. Try again later.")) from error
        return
    if taken:
        named = [gettext("%(owner)s is editing “%(record)s”") % {"owner": owner, "record": record} for record, owner in taken]
        more = ", …" if len(named) > NAMED_RECORDS_MAX else ""
        raise Refused(gettext("Nothing was changed, because %s.") % (", ".join(named[:NAMED_RECORDS_MAX]) + more))


def _taken_among(request: HttpRequest, records: Iterable[Model]) -> list[tuple[Model, str]]:
    channels: dict[str, dict[str, Model]] = {}
    for record in records:
        channels.setdefault(channel_of(record._meta.model), {})[lock_name_of(record.pk)] = record
    taken = []
    for channel, by_name in channels.items():
        owners = other_owners(request.user, channel, only=next(iter(by_name)) if len(by_name) == 1 else None)
        taken += [(by_name[name], owner) for name, owner in owners.items() if name in by_name]
    return taken


def _taken_in_queryset(request: HttpRequest, records: QuerySet) -> list[tuple[Model, str]]:
    """Reads only keys, and none while nobody else is editing: "select all" can mean a whole table."""
    owners = other_owners(request.user, channel_of(records.model))
    pks = [pk for pk in records.values_list("pk", flat=True).iterator() if lock_name_of(pk) in owners] if owners else []
    stored = records.model._base_manager.using(records.db).filter(pk__in=pks)
    return [(record, owners[lock_name_of(record.pk)]) for record in stored] if pks else []
