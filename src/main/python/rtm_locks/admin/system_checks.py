# SPDX-License-Identifier: Apache-2.0
"""Reports the set-ups of an admin that the mixin cannot guard."""

from __future__ import annotations

from typing import TYPE_CHECKING

from django.apps import apps
from django.core import checks

from ..checks import VERSION_FIELD
from ..records import root_of

if TYPE_CHECKING:
    from collections.abc import Iterator

    from django.contrib.admin import ModelAdmin


def check_admin(admin: ModelAdmin, guard: type[ModelAdmin]) -> Iterator[checks.CheckMessage]:
    if not apps.is_installed("rtm_locks"):
        yield checks.Error('Add "rtm_locks" to INSTALLED_APPS.', obj=type(admin), id="rtm_locks.E003")
    for model, other in admin.admin_site._registry.items():
        if not isinstance(other, guard) and root_of(model) is root_of(admin.model):
            message = f"The admin of {model._meta.label} writes to the same table, and ignores its locks. Add LockMixin to it too."
            yield checks.Warning(message, obj=type(admin), id="rtm_locks.W002")
    if any(field.name == VERSION_FIELD and field.editable for field in admin.opts.fields) and VERSION_FIELD not in (admin.exclude or ()):
        message = f"The form needs the name '{VERSION_FIELD}' for its version. Add the model's field of that name to `exclude`."
        yield checks.Warning(message, obj=type(admin), id="rtm_locks.W003")
