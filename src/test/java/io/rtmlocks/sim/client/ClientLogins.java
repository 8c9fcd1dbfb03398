// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.sim.client;

import io.rtmlocks.auth.Authenticator;
import io.rtmlocks.auth.Authenticator.Access;
import io.rtmlocks.auth.Rights;
import io.rtmlocks.lock.model.Profile;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a client says in its logins: its user, its tokens, and the parts of the protocol that it uses. */
public final class ClientLogins {

    /** An unsigned login token: its lines of rights with spaces between them and, for a session, the time of its issue. */
    public static final Authenticator AUTHENTICATOR = (user, token) -> {
        if (user == null) {
            return Future.succeededFuture(Access.withoutToken(null, rightsOf(token), new Profile("backend", "")));
        }
        String[] parts = token.split("@", -1);
        return Future.succeededFuture(new Access(
                user,
                rightsOf(parts[0]),
                Long.parseLong(parts[1]),
                ClientLogins.EXPIRY_UTC_MILLIS,
                new Profile(user, "")));
    };

    private static final long EXPIRY_UTC_MILLIS = 1_900_000_000_000L;

    public static final String ALL_RIGHTS = "*=*";
    private static final String RIGHTS_TO_READ = "*=subscribe,get,storage.read";
    private static final int RELOAD_MILLIS_MAX = 60_000;

    private final String user;
    private final SplittableRandom random;

    /** Whether it is like the clients of earlier releases, which neither send nor read what the protocol has gained since. */
    private final boolean isEarlierRelease;

    private final boolean countsAttempts;
    private final boolean announcesLeave;
    private final boolean hasChangingRights;
    private String token = ALL_RIGHTS;
    private boolean isRenewalRefused;
    private @Nullable String resumeToken;
    private @Nullable String sessionKey;
    private long issuedUtcMillis = 1;
    private int attempt;
    private final Set<String> lateResumeTokens = new HashSet<>();
    private @Nullable String formerResumeToken;

    public ClientLogins(String user, SplittableRandom random) {
        this.user = user;
        this.random = random;
        this.isEarlierRelease = random.nextInt(4) == 0;
        this.countsAttempts = !isEarlierRelease && random.nextInt(4) > 0;
        this.announcesLeave = !isEarlierRelease && random.nextInt(4) > 0;
        this.hasChangingRights = random.nextBoolean();
    }

    public static Rights rightsOf(@Nullable String token) {
        return token == null ? Rights.NONE : Rights.of(List.of(token.split(" ", -1)));
    }

    public String user() {
        return user;
    }

    boolean isEarlierRelease() {
        return isEarlierRelease;
    }

    public boolean countsAttempts() {
        return countsAttempts;
    }

    boolean announcesLeave() {
        return announcesLeave;
    }

    /** Whether the session has all rights, as far as the client knows. */
    boolean hasAllRights() {
        return token.equals(ALL_RIGHTS) && !isRenewalRefused;
    }

    /** An earlier token stays in force, so the client has to renew again. */
    void onRenewalRefused() {
        isRenewalRefused = true;
    }

    String tokenWithTime() {
        return token + '@' + issuedUtcMillis;
    }

    public long issuedUtcMillis() {
        return issuedUtcMillis;
    }

    /** The service has refused the token. */
    void reissueToken(long utcMillis) {
        issuedUtcMillis = utcMillis;
    }

    /** The rights in the token. */
    public String token() {
        return token;
    }

    /**
     * Gets another login token. One that lacks rights is followed by one with all.
     *
     * @return whether it gives other rights
     */
    boolean nextToken(boolean mayLackRights) {
        String former = token;
        token = hasAllRights() && hasChangingRights && mayLackRights
                ? Stream.of(",create", ",set", ",acquire", ",release", ",revoke", ",remove", ",storage.write")
                        .filter(each -> random.nextInt(3) > 0)
                        .collect(Collectors.joining("", RIGHTS_TO_READ, ""))
                : ALL_RIGHTS;
        boolean hasOtherRights = isRenewalRefused || !token.equals(former);
        isRenewalRefused = false;
        return hasOtherRights;
    }

    /** @param newResumeToken null when the client gives its session up */
    void setResumeToken(@Nullable String newResumeToken) {
        formerResumeToken = resumeToken;
        resumeToken = newResumeToken;
        sessionKey = null;
        attempt = 0;
    }

    /** Whether a late login can have replaced the present resume token: it has the one before, and no {@code attempt}. */
    public boolean mayHaveOutdatedToken() {
        return !countsAttempts && formerResumeToken != null && lateResumeTokens.contains(formerResumeToken);
    }

    JsonObject nextLateLogin(long id) {
        if (resumeToken != null) {
            lateResumeTokens.add(resumeToken);
        }
        return nextLogin(id);
    }

    JsonObject nextLogin(long id) {
        JsonObject login = JsonObject.of("id", id, "op", "login", "userId", user, "token", tokenWithTime());
        if (resumeToken != null) {
            login.put("resumeToken", resumeToken);
        }
        if (countsAttempts && sessionKey == null && random.nextBoolean()) {
            sessionKey = Long.toHexString(random.nextLong());
        }
        if (sessionKey != null) {
            login.put("sessionKey", sessionKey);
        }
        if (countsAttempts) {
            login.put("attempt", ++attempt);
        }
        if (random.nextBoolean()) {
            login.put("reloadMs", random.nextInt(RELOAD_MILLIS_MAX));
        }
        if (!isEarlierRelease && random.nextBoolean()) {
            login.put("urgent", true);
        }
        if (announcesLeave) {
            login.put("announcesLeave", true);
        }
        if (!isEarlierRelease && random.nextBoolean()) {
            login.put("withHeld", true);
        }
        if (!isEarlierRelease && random.nextBoolean()) {
            login.put("fewerPings", true);
        }
        return login;
    }
}
