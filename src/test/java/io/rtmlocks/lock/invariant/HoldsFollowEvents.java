// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.invariant;

import io.rtmlocks.lock.invariant.ObservedState.GrantKey;
import io.rtmlocks.lock.invariant.ObservedState.LockKey;
import io.rtmlocks.lock.model.Effect;
import io.rtmlocks.lock.model.Hold;
import io.rtmlocks.lock.model.Lease;
import io.rtmlocks.lock.model.LockEvent;
import io.rtmlocks.lock.version.FormatVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A hold ends exactly when the events say that its user has lost the lock: not when the lock is kept or moves to another session of the
 * user, or while another of the user's sessions shares it, and then once, with the start of its first grant.
 */
final class HoldsFollowEvents implements Invariant {

    private final Map<GrantKey, Hold.Start> starts = new HashMap<>();
    private final Map<GrantKey, Hold.@Nullable Start> endedStarts = new HashMap<>();
    private final List<End> expected = new ArrayList<>();

    private final Set<GrantKey> leased = new HashSet<>();

    private record End(GrantKey grant, String userId, long utcMillis, LockEvent.@Nullable Cause cause) {}

    @Override
    public int since() {
        return FormatVersion.JOURNAL;
    }

    @Override
    public void beforeEffect(Effect effect, AppliedCommand applied, ObservedState observed) {
        if (effect instanceof Effect.Replied replied && replied.stampedReply().reply() instanceof Lease.View lease) {
            ObservedState.grantsIn(lease)
                    .forEach(each -> leased.add(
                            new GrantKey(new LockKey(each.channel(), each.lockName()), each.fencingToken())));
        }
        if (effect instanceof Effect.ChannelRemoved removed) {
            observed.locksIn(removed.channel())
                    .forEach(lock -> expectAll(lock, applied.moment().utcMillis(), observed));
        }
        if (!(effect instanceof Effect.LockEventPublished published)
                || published.event().type() == LockEvent.Type.SET) {
            return;
        }
        LockEvent event = published.event();
        LockKey lock = new LockKey(event.channel(), event.lockName());
        ObservedState.Kept kept = observed.kept(lock);
        if (event.type() == LockEvent.Type.ACQUIRED) {
            onAcquired(event, lock, observed, applied.version());
        } else if (kept != null) {
            expect(event, new GrantKey(lock, kept.fencingToken()), kept.userId());
        } else if (event.expiresInMillis() == 0) {
            observed.owners(lock)
                    .filter(owner ->
                            event.type() == LockEvent.Type.REMOVED || owner.fencingToken == event.fencingToken())
                    .forEach(owner -> expect(event, new GrantKey(lock, owner.fencingToken), owner.userId));
        }
    }

    private void expectAll(LockKey lock, long utcMillis, ObservedState observed) {
        LockEvent.Cause cause = LockEvent.Cause.CHANNEL_REMOVED;
        ObservedState.Kept kept = observed.kept(lock);
        if (kept != null) {
            expect(new End(new GrantKey(lock, kept.fencingToken()), kept.userId(), utcMillis, cause));
        }
        observed.owners(lock)
                .forEach(owner ->
                        expect(new End(new GrantKey(lock, owner.fencingToken), owner.userId, utcMillis, cause)));
    }

    private void expect(LockEvent event, GrantKey grant, String userId) {
        expect(new End(grant, userId, event.utcMillis(), event.cause()));
    }

    private void expect(End end) {
        GrantKey grant = end.grant;
        Hold.Start start = starts.remove(grant);
        boolean isLastOfHold = starts.entrySet().stream()
                .noneMatch(other -> other.getKey().lock().equals(grant.lock())
                        && other.getValue().equals(start));
        if (isLastOfHold) {
            expected.add(end);
            endedStarts.put(grant, start);
        }
    }

    private void onAcquired(LockEvent event, LockKey lock, ObservedState observed, int version) {
        ObservedState.Kept kept = observed.kept(lock);
        End moved = expected.stream()
                .filter(end -> end.grant.lock().equals(lock) && observed.isGrantOfMover(lock))
                .findFirst()
                .orElse(null);
        expected.remove(moved);
        GrantKey former = kept != null ? new GrantKey(lock, kept.fencingToken()) : moved == null ? null : moved.grant;
        GrantKey grant = new GrantKey(lock, event.fencingToken());
        GrantKey shared = observed.owners(lock)
                .filter(owner -> owner.userId.equals(event.publisher()) && version >= FormatVersion.SHARED_HOLDS)
                .map(owner -> new GrantKey(lock, owner.fencingToken))
                .filter(other -> !leased.contains(other) && !leased.contains(grant))
                .findFirst()
                .orElse(null);
        Hold.Start start = new Hold.Start(event.fencingToken(), event.utcMillis());
        if (former != null) {
            start = kept != null ? starts.remove(former) : endedStarts.remove(former);
        } else if (shared != null) {
            start = starts.get(shared);
        }
        if (start != null) {
            starts.put(grant, start);
        }
    }

    @Override
    public void afterCommand(AppliedCommand applied, ObservedState observed) {
        List<End> actual = applied.effects(Effect.HoldEnded.class)
                .map(ended -> endOf(ended.hold()))
                .toList();
        if (!actual.equals(expected)) {
            fail("the holds %s have ended, but the events say %s", actual, expected);
        }
        expected.clear();
    }

    /** The start is not known of a hold that began before the table had the version. */
    private End endOf(Hold hold) {
        GrantKey grant = new GrantKey(new LockKey(hold.channel(), hold.lockName()), hold.fencingToken());
        Hold.Start start = endedStarts.remove(grant);
        if (start != null && !start.equals(hold.start())) {
            fail("%s began with %s", hold, start);
        }
        Hold.End end = Objects.requireNonNull(hold.end());
        return new End(grant, hold.userId(), end.utcMillis(), end.cause());
    }
}
