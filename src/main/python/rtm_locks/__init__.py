# SPDX-License-Identifier: Apache-2.0
"""Edit locks for Django: `rtm_locks.admin.LockMixin` for the admin, and the functions below for other views.

Two rules guard every write. No other user may hold the lock of the record, and a form must be based on the stored version.
"""

from .checks import Refused, check_not_locked
from .forms import FormLock, lock_form

__all__ = ["FormLock", "Refused", "check_not_locked", "lock_form"]
