// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.version.Since;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** A right that a token can grant, with its name in the token. */
enum Right {
    SUBSCRIBE("subscribe", Scope.CHANNEL),
    GET("get", Scope.CHANNEL),
    SET("set", Scope.LOCK),
    ACQUIRE("acquire", Scope.LOCK),
    RELEASE("release", Scope.LOCK),
    REVOKE("revoke", Scope.LOCK),
    REMOVE("remove", Scope.LOCK),
    STORAGE_READ("storage.read", Scope.CHANNEL),
    STORAGE_WRITE("storage.write", Scope.CHANNEL),

    /** Take leases for other users, and manage the leases that others have taken. */
    @Since(15)
    DELEGATE("delegate", Scope.LOCK),

    /** Sign a user out. In a rule with this right, the pattern matches user ids instead of channel names. */
    @Since(15)
    SIGN_OUT("signOut", Scope.CHANNEL),

    /** Read who has held the locks of a channel. */
    @Since(15)
    JOURNAL("journal", Scope.CHANNEL),

    /** Create a lock by acquiring it. {@link #SET} includes this right, and also allows changing an existing lock. */
    @Since(17)
    CREATE("create", Scope.LOCK);

    /** The rights that a rule such as {@code documents=*} grants with its wildcard. */
    static final List<Right> OF_SESSIONS = List.copyOf(EnumSet.range(SUBSCRIBE, STORAGE_WRITE));

    /** Whether the right concerns a whole channel or single locks. */
    enum Scope {
        CHANNEL,
        LOCK
    }

    private final String tokenName;
    private final Scope scope;

    Right(String tokenName, Scope scope) {
        this.tokenName = tokenName;
        this.scope = scope;
    }

    static Optional<Right> ofTokenName(String tokenName) {
        return Arrays.stream(values())
                .filter(right -> right.tokenName.equals(tokenName))
                .findFirst();
    }

    /** The right that an operation requires; empty for operations that every client may use. */
    static Optional<Right> requiredFor(Operation operation) {
        return switch (operation) {
            case LOGIN, LOGOUT, RENEW_TOKEN, PING, HEARTBEAT, UNSUBSCRIBE -> Optional.empty();
            case SUBSCRIBE -> Optional.of(SUBSCRIBE);
            case SET_LOCK -> Optional.of(SET);
            case ACQUIRE_LOCK, CANCEL_ACQUIRE, ASK_FOR_LOCK, CHANGE_WAIT, GET_TICKET -> Optional.of(ACQUIRE);
            case RELEASE_LOCK, COMMIT_LOCK -> Optional.of(RELEASE);
            case REVOKE_LOCK, ADMIT_WAITER, MOVE_WAITER, DROP_WAITER -> Optional.of(REVOKE);
            case GET_LOCK -> Optional.of(GET);
            case REMOVE_LOCK, REMOVE_CHANNEL -> Optional.of(REMOVE);
            case SET_METADATA, UPDATE_METADATA, REMOVE_METADATA -> Optional.of(STORAGE_WRITE);
            case GET_METADATA -> Optional.of(STORAGE_READ);
        };
    }

    String tokenName() {
        return tokenName;
    }

    boolean isChannelWide() {
        return scope == Scope.CHANNEL;
    }
}
