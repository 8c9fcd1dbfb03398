// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.CallOutcome;
import io.rtmlocks.lock.model.CallRecord;
import io.rtmlocks.lock.model.StateQuota;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Stores the outcomes of finished HTTP API calls, so that a retry is answered without being executed again. These {@link CallRecord}s have
 * their own memory budget, outside the {@link StateLedger}, so they never cause a request to be refused.
 *
 * <pre>
 * at the end of a command        | what is dropped
 * -------------------------------+---------------------------------------------------------------------------
 * a record has expired           | that record
 * the records exceed the budget  | the oldest record of the user whose records take the most memory
 * they still exceed the budget   | refused calls get no record; they had no effect, so a retry may run them
 * </pre>
 *
 * <p>A user who floods the service therefore shortens only the lifetime of their own idempotency keys.
 *
 * <p>Evicting a record does less harm than refusing a request: clients rarely retry a call minutes later, whereas a refused commit is
 * always a failure for the application.
 *
 * <p>The records may take three quarters of the unused memory for state ({@code limits.stateBytes}), and always at least a sixteenth of
 * that limit. No record is evicted in its first ten seconds, in which a gateway may still resend the request.
 */
public final class CallRecords {

    /**
     * Limits how long one command spends on dropping records. If more must be dropped, {@link #nextDropMillis} makes the leader append
     * another tick.
     */
    private static final int DROPS_PER_COMMAND_MAX = 2_000;

    private static final Comparator<Account> BY_SIZE =
            Comparator.comparingLong((Account account) -> account.bytes).thenComparing(account -> account.userId);

    private final TableClock clock;

    // The records of calls with and without an idempotency key, the oldest first. Their times are on the table's own
    // clock, see TableClock.
    private final OrderedMap<String, CallRecord> withKey = new OrderedMap<>();
    private final OrderedMap<String, CallRecord> withoutKey = new OrderedMap<>();

    private final Map<String, Account> accounts = new HashMap<>();
    private final NavigableSet<Account> accountsBySize = new TreeSet<>(BY_SIZE);
    private final StateLedger ledger;
    private long bytes;

    // For counts(): the age of the last record that was evicted early, and when that record would have expired. Not
    // stored in snapshots.
    private long shortenedToMillis;
    private long shortenedUntilMillis = Long.MIN_VALUE;

    /** One user's records of calls that had an idempotency key. */
    private static final class Account {
        private final String userId;
        private final Deque<CallRecord> records = new ArrayDeque<>(1);
        private long bytes;

        Account(String userId) {
            this.userId = userId;
        }
    }

    /** @param keptMillis how long idempotency keys are currently remembered, which is less than usual after an early eviction */
    public record Counts(long bytes, long keptMillis) {
        public static final Counts NONE = new Counts(0, Call.WITH_KEY_MILLIS);
    }

    CallRecords(TableClock clock, StateLedger ledger) {
        this.clock = clock;
        this.ledger = ledger;
    }

    /** An estimate of the heap that the records take. It is the same on all replicas. */
    public long bytes() {
        return bytes;
    }

    public Counts counts(long nowMillis) {
        return new Counts(
                bytes, clock.toTable(nowMillis) < shortenedUntilMillis ? shortenedToMillis : Call.WITH_KEY_MILLIS);
    }

    int size() {
        return withKey.size() + withoutKey.size();
    }

    /** @return null if there is no such record, or it has expired */
    @Nullable
    CallRecord get(String id, long nowMillis) {
        CallRecord record = find(id);
        return record == null || record.endMillis() <= clock.toTable(nowMillis) ? null : record;
    }

    private @Nullable CallRecord find(String id) {
        CallRecord record = withKey.get(id);
        return record == null ? withoutKey.get(id) : record;
    }

    /** @param record a new record, whose time is the current time on the leader's clock */
    void add(CallRecord record) {
        CallRecord former = find(record.id());
        if (former != null) {
            remove(former);
        }
        if (!(record.outcome() instanceof CallOutcome.Refused && isOverBudget())) {
            restore(record);
        }
    }

    /** @param stored must not be older than any record of the same kind (with or without a key) that is already here */
    void restore(CallRecord stored) {
        long madeMillis = clock.toTable(stored.madeMillis());
        if (stored.hasKey()) {
            Account account = accounts.computeIfAbsent(stored.userId(), Account::new);
            CallRecord record = stored.with(account.userId, madeMillis);
            withKey.putIfAbsent(record.id(), record);
            account.records.add(record);
            charge(account, StateBytes.of(record) + (account.bytes == 0 ? StateBytes.callAccount(account.userId) : 0));
        } else {
            withoutKey.putIfAbsent(stored.id(), stored.with("", madeMillis));
            bytes += StateBytes.of(stored);
        }
    }

    private void remove(CallRecord record) {
        if (record.hasKey()) {
            Account account = Objects.requireNonNull(accounts.get(record.userId()));
            withKey.remove(record.id());
            account.records.remove(record);
            charge(account, account.records.isEmpty() ? -account.bytes : -StateBytes.of(record));
        } else {
            withoutKey.remove(record.id());
            bytes -= StateBytes.of(record);
        }
    }

    private void charge(Account account, long change) {
        accountsBySize.remove(account);
        account.bytes += change;
        bytes += change;
        if (account.records.isEmpty()) {
            accounts.remove(account.userId);
        } else {
            accountsBySize.add(account);
        }
    }

    private boolean isOverBudget() {
        StateQuota quota = ledger.quota();
        return quota != null && quota.callRecordBytesMax() > 0 && bytes > quota.callRecordBytesMax();
    }

    /** Drops the records that have expired or exceed the budget. This is the last step of each command. */
    void dropExcess(long nowMillis) {
        long tableMillis = clock.toTable(nowMillis);
        for (int left = DROPS_PER_COMMAND_MAX; left > 0; left--) {
            CallRecord next = nextToEnd();
            if (next != null && next.endMillis() <= tableMillis) {
                remove(next);
                continue;
            }
            next = nextToGiveWay();
            if (next == null || next.madeMillis() + Call.WITHOUT_KEY_MILLIS > tableMillis) {
                return;
            }
            shortenedToMillis = tableMillis - next.madeMillis();
            shortenedUntilMillis = next.endMillis();
            remove(next);
        }
    }

    private @Nullable CallRecord nextToEnd() {
        CallRecord one = withKey.first();
        CallRecord other = withoutKey.first();
        return one == null || (other != null && other.endMillis() < one.endMillis()) ? other : one;
    }

    private @Nullable CallRecord nextToGiveWay() {
        return isOverBudget() && !accountsBySize.isEmpty()
                ? accountsBySize.last().records.element()
                : null;
    }

    /** @return the earliest time at which a command would drop a record, {@code Long.MAX_VALUE} for never */
    long nextDropMillis() {
        CallRecord ending = nextToEnd();
        if (ending == null) {
            return Long.MAX_VALUE;
        }
        CallRecord givingWay = nextToGiveWay();
        return clock.toLeader(
                givingWay == null
                        ? ending.endMillis()
                        : Math.min(ending.endMillis(), givingWay.madeMillis() + Call.WITHOUT_KEY_MILLIS));
    }

    /** Copies of the records as they are now, with their times on the current leader's clock. The caller must close each copy. */
    List<OrderedMap<String, CallRecord>.Copy<CallRecord>> copies() {
        TableClock startClock = clock.copy();
        return List.of(withKey, withoutKey).stream()
                .map(records -> records.copy(each -> each.with(each.userId(), startClock.toLeader(each.madeMillis()))))
                .toList();
    }
}
