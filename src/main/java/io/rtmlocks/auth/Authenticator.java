// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.lock.model.Profile;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.wire.ErrorCode;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** Authenticates the logins of clients. Called on the contexts of sockets, also concurrently, so it must be thread-safe and not block. */
@FunctionalInterface
public interface Authenticator {
    /**
     * What a client may do after its login.
     *
     * @param userId a valid name, which can have an issuer in front of the one that the client has claimed; empty only if nobody has
     *     named a user to {@link #ANONYMOUS}
     * @param issuedAtUtcMillis the token's {@code iat}; {@link #UNKNOWN} if there is none, or if it is in the future
     * @param expiresAtUtcMillis when the client must send a new token; {@link #NEVER} if it need not
     * @param profile how other users see the client's user; null for none
     */
    record Access(
            String userId,
            Rights rights,
            long issuedAtUtcMillis,
            long expiresAtUtcMillis,
            @Nullable Profile profile) {
        public static final long UNKNOWN = 0;
        public static final long NEVER = Long.MAX_VALUE;

        /** Access that needs no token. */
        public static Access withoutToken(@Nullable String userId, Rights rights, @Nullable Profile profile) {
            return new Access(userId == null ? "" : userId, rights, UNKNOWN, NEVER, profile);
        }

        /**
         * Checks the rights for a request, and adds what the shard needs to know from the token and the ticket.
         *
         * @param ticket that of a write, null for none
         * @throws LoginRefusedException if a right is missing, or the ticket is refused
         */
        public Request authorize(Request request, @Nullable String ticket, TicketVerifier tickets, long nowUtcMillis) {
            if (!rights.allowsRequest(request)) {
                throw new LoginRefusedException(ErrorCode.FORBIDDEN, Rights.refusalOf(request));
            }
            return request instanceof Request.WriteMetadata write && ticket != null
                    ? tickets.authorize(write, ticket, nowUtcMillis)
                    : complete(request);
        }

        /** Adds to a request what the shard needs to know from the token. */
        public Request complete(Request request) {
            Request limited = rights.limited(request);
            return profile != null && limited instanceof Request.AcquireLock acquire
                    ? acquire.withTerms(acquire.terms().withProfile(profile))
                    : limited;
        }
    }

    /** Accepts every login with all rights, for {@code auth.mode} none. */
    Authenticator ANONYMOUS = (userId, token) -> Future.succeededFuture(Access.withoutToken(userId, Rights.ALL, null));

    /**
     * Checks whether a client may log in as a user.
     *
     * @param userId the valid user id that the client claims; null for the user that the token names
     * @param token the unchecked token of the client, or null if it sent none
     * @return fails with a {@link LoginRefusedException} if it may not. It is already complete, unless keys have to be fetched: then it
     *     completes on the caller's context within seconds
     */
    Future<Access> authenticate(@Nullable String userId, @Nullable String token);

    /** As {@link #authenticate}, for a session that has its user already. */
    default Future<Access> renew(String userId, @Nullable String token) {
        return authenticate(userId, token).map(access -> {
            if (!access.userId().equals(userId)) {
                throw LoginRefusedException.invalid("the token is for a user of another issuer (iss)");
            }
            return access;
        });
    }

    /** Whether it has no key for any accepted algorithm, or still waits for those of the identity provider. */
    default boolean lacksKeys() {
        return false;
    }
}
