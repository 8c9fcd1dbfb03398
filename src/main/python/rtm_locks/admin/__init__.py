# SPDX-License-Identifier: Apache-2.0
"""Edit locks for the Django admin. Each module guards one kind of view."""

from .change_form import ChangeFormGuard
from .change_list import ChangeListGuard
from .deletion import DeletionGuard
from .other_views import OtherViewsGuard

__all__ = ["LockMixin"]


class LockMixin(ChangeFormGuard, ChangeListGuard, DeletionGuard, OtherViewsGuard):
    """Locks the change form, shows the editors in the list, and refuses writes to records that somebody else is editing.

    These writes are refused:

    - The change form, if somebody else is editing the record or an inline row that it changes, or if the form is stale. "Save as new" is
      never refused. After a refusal, the user has to choose a file again, because browsers never refill that field.
    - `list_editable`, if a row that the user has changed is locked or stale. Other rows are left alone. The exception is a field that
      `get_changelist_form` adds: if somebody else has changed it in any row, the list is stale.
    - An action, if somebody else is editing a selected record. An action is exempt if its `permissions` are only "view" or "export", or if
      `lock_read_only_actions` names it.
    - A deletion, if somebody else is editing the record, or one that would be deleted with it.
    - Another view of the class, such as an import, if it changes or deletes a record of this model that somebody else is editing. The
      view's writes are rolled back, so send mail and start jobs with `transaction.on_commit`.

    Writes in an override of `change_view` are not checked. Nor are those that an override of `changelist_view` makes for a request with
    selected rows or `_save`. Call `check_not_locked` before such writes.

    A form is stale if its version is not the stored one. The version is a hash of the editable values of the form and its inlines. A form
    does not become stale when somebody adds an inline row. A submission of exactly the stored values is not stale either. If its added
    rows are already stored and its deleted rows are gone, it is a repeat: nothing is written, and the user is told so. If the latest
    entry in the record's history is by another user, however, the rows may be that user's, and the form is stale. Uploads are
    compared by their content. A repeat is not recognized if saving alters its values or files, or if the version leaves out its rows.
    An override of `response_change` does not run for a repeat. One of `response_post_save_change` does, and its writes are not checked.

    A proxy model shares the locks of its concrete model. A child model shares the locks of the parent from which it has its primary key,
    and of no other parent. A child that defines its own primary key therefore has its own locks.

    Set these options on your admin class:

    - `lock_on_edit = True` takes the lock only at the user's first change, so a user who only reads blocks nobody.
    - `lock_warn_only = True` lets several users edit at once. The form shows who else is editing, and the first save wins.
    - `lock_fail_open = True` lets everybody save while the service is down, unless their form is stale. Without this option or
      `lock_warn_only`, an outage of the service stops all writes.
    - `has_take_over_permission(request, obj)` decides who may take a record over. By default, that is a user who may delete it.
    - `lock_ignored_fields` names fields to leave out of the version, and an override of `get_lock_values(request, obj)` can add values to
      it.

    These problems come from the set-up of a project:

    - No lock status appears above the form. Add `{{ media }}` to the template, to load the package's script. Without the script, the page
      takes no lock, although Django still checks each save.
    - A form is stale although nobody has saved. One of its fields has an initial value that keeps changing, such as the current time.
      Django's log names the field. Add it to `lock_ignored_fields`, unless its value is stored data.
    - A refused save shows a 403 page. Your `get_form` override does not call `super()`. Add that call, and the user gets a form error
      instead and keeps their text.

    Two failures come from Django itself. SQLite has no row locks, so it fails one of two simultaneous saves with "database is locked",
    which overwrites nothing. Deleting 1,000 selected rows needs a higher `DATA_UPLOAD_MAX_NUMBER_FIELDS`.

    The mixin is tested with django-import-export, -mptt, -parler, -polymorphic, -reversion, -simple-history, -taggit and -treebeard. With
    django-polymorphic, add it to the parent admin and to each child admin. Grappelli leaves `{{ media }}` out of
    `admin/delete_confirmation.html`, so extend that template and add it to the block `extrahead`.

    A page's requests for a login token never save the Django session, so that an open page does not keep an idle user signed in.

    The package has no inline scripts or styles, so a Content Security Policy need not allow any.
    """
