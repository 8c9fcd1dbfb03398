// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.version.FormatVersion;

/** No command ends a grant after it has made one, so none of its steps meets an owner that an earlier step has replaced. */
final class GrantsComeLast implements Invariant {

    @Override
    public int since() {
        return FormatVersion.EXPLICIT_GRANTS;
    }

    @Override
    public void afterCommand(AppliedCommand applied, ObservedState observed) {
        applied.effects(Effect.LockEventPublished.class)
                .map(Effect.LockEventPublished::event)
                .dropWhile(event -> event.type() != LockEvent.Type.ACQUIRED)
                .filter(event -> event.type() != LockEvent.Type.ACQUIRED)
                .filter(event -> !AppliedCommand.removesFreeLock(event))
                .forEach(event -> fail("%s follows a grant", event));
    }
}
