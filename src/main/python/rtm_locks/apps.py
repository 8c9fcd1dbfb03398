# SPDX-License-Identifier: Apache-2.0
"""Reports missing settings when the project starts."""

from __future__ import annotations

from django.apps import AppConfig
from django.conf import settings
from django.core import checks

from .service import is_enabled, secret

SECRET_BYTES_MIN = 32


def check_settings(**_: object) -> list[checks.Error]:
    if not is_enabled():
        return []
    errors = []
    if not (getattr(settings, "RTM_LOCKS_URL", None) or "").startswith(("http://", "https://")):
        errors.append(
            checks.Error('Set RTM_LOCKS_URL to the URL of the lock service, such as "http://localhost:8080".', id="rtm_locks.E001")
        )
    if len(secret()) < SECRET_BYTES_MIN:
        message = f"Set RTM_LOCKS_SECRET to the service's auth.hmacSecret, which has at least {SECRET_BYTES_MIN} bytes."
        errors.append(checks.Error(message, id="rtm_locks.E002"))
    return errors


def check_enabled(**_: object) -> list[checks.Warning]:
    message = "No write is guarded, because RTM_LOCKS_ENABLED is false. Use that setting only in tests."
    return [] if is_enabled() else [checks.Warning(message, id="rtm_locks.W001")]


class RtmLocksConfig(AppConfig):
    name = "rtm_locks"

    def ready(self) -> None:
        checks.register(check_settings)
        checks.register(check_enabled, deploy=True)
