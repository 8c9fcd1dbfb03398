# SPDX-License-Identifier: Apache-2.0
"""Edit locks for the Django admin. Each module guards one kind of view."""

from .change_form import ChangeFormGuard
from .change_list import ChangeListGuard
from .deletion import DeletionGuard
from .other_views import OtherViewsGuard

__all__ = ["LockMixin"]


class LockMixin(ChangeFormGuard, ChangeListGuard, DeletionGuard, OtherViewsGuard):
    """Locks the change form, shows the editors in the list, and refuses writes to records that somebody else is editing."""
