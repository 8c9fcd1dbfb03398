// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway;

import io.rtmlocks.auth.SignOut;
import io.rtmlocks.gateway.session.ClientSession;
import io.rtmlocks.gateway.session.SessionRegistry;
import io.rtmlocks.lock.model.Revocation;
import io.rtmlocks.lock.model.UserBlock;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.BiPredicate;

/** Lets operators and backends inspect, disconnect and sign out users through one gateway. Can be called on any thread. */
public final class GatewayUsers {

    /** @param count the number of the user's sessions, including offline ones that the gateway still remembers */
    public record UserSessions(int count, SignOut.SeenTokens tokens) {}

    private final SessionRegistry sessions;
    private final Presence presence;
    private final SignOuts signOuts;
    private final GatewayVerticle gateway;

    GatewayUsers(SessionRegistry sessions, Presence presence, SignOuts signOuts, GatewayVerticle gateway) {
        this.sessions = sessions;
        this.presence = presence;
        this.signOuts = signOuts;
        this.gateway = gateway;
    }

    public Future<UserSessions> sessionsOf(String userId) {
        return gateway.onContext(() -> {
            List<ClientSession> ofUser = sessions.ofUser(userId);
            SignOut.SeenTokens tokens = ofUser.stream()
                    .map(ClientSession::seenTokens)
                    .reduce(SignOut.SeenTokens.NONE, SignOut.SeenTokens::plus);
            return Future.succeededFuture(new UserSessions(ofUser.size(), tokens));
        });
    }

    /**
     * Ends sessions and revokes their locks. Their clients may log in again with the tokens that they have.
     *
     * @param filter gets the user id and the session id
     * @return the user id of each ended session
     */
    public Future<List<String>> disconnect(BiPredicate<String, String> filter) {
        return gateway.onContext(() -> {
            List<ClientSession> matching = sessions.all().stream()
                    .filter(session -> !session.shards().isAwaitingLogout())
                    .filter(session -> filter.test(session.userId(), session.id()))
                    .toList();
            for (ClientSession session : matching) {
                // A session that has come from another gateway may own locks in shards that have not reported yet.
                session.shards().uncertain().forEach(session.shards()::register);
                presence.evict(session, new Revocation("", ""));
            }
            return Future.succeededFuture(
                    matching.stream().map(ClientSession::userId).toList());
        });
    }

    /** Signs a user out in the whole cluster, see {@link SignOuts}. Completes within seconds. */
    public Future<BlockResult> signOut(SignOut request) {
        return gateway.onContext(() -> signOuts.signOut(request));
    }

    /** Lifts the block of a user in the whole cluster. Completes within seconds. */
    public Future<BlockResult> lift(String userId) {
        return gateway.onContext(() -> signOuts.lift(userId));
    }

    /** Lists the users who are currently blocked, ordered by user id. Fails if this gateway has not received the list from a shard yet. */
    public Future<List<UserBlock>> blocks() {
        return gateway.onContext(() -> signOuts.inForce());
    }
}
