// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Call;
import io.rtmlocks.lock.model.CallOutcome;
import io.rtmlocks.lock.model.CallRecord;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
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
 * their own memory budget, outside the {@link StateLedger}. A record stays until it expires, so the budget is kept by admitting fewer new
 * ones. Unless the table is full, that affects only heavy users: those whose records take at least an eighth as much as the heaviest
 * user's.
 *
 * <pre>
 * the records take     | what changes
 * ---------------------+---------------------------------------------------------------------------------------------
 * half of the budget   | if a heavy user's lease had no idempotency key, its end is remembered only briefly; that user's
 *                      |   commits are remembered for the usual time, even if their leases would have lasted longer
 * the budget           | a heavy user's new leases and writes are refused if they have a key; rejected calls of all
 *                      |   users get no record, because they had no effect
 * an eighth more       | so are revocations and removals; an extension is executed, but remembered only briefly
 * </pre>
 *
 * <p>A request for an existing lease is never refused. A lease can be committed or released only once, so those records are bounded by the
 * leases that were admitted. Extensions are not, and a repeated one only ensures again that the lease has the requested time left.
 *
 * <p>"Briefly" means the ten seconds in which a gateway may resend a request, as for every call without a key.
 */
public final class CallRecords {

    /**
     * Limits how long one command spends on dropping records. If more must be dropped, {@link #nextDropMillis} makes the leader append
     * another tick.
     */
    private static final int DROPS_PER_COMMAND_MAX = 2_000;

    private static final int HEAVY_DIVISOR = 8;
    private static final int MARGIN_DIVISOR = 8;

    private static final Comparator<Account> BY_SIZE =
            Comparator.comparingLong((Account account) -> account.bytes).thenComparing(account -> account.userId);

    private static final Comparator<CallRecord> BY_END =
            Comparator.comparingLong(CallRecord::endMillis).thenComparing(CallRecord::id);

    private final TableClock clock;

    // The records of calls with and without an idempotency key, the oldest first. Their times are on the table's own
    // clock, see TableClock.
    private final OrderedMap<String, CallRecord> withKey = new OrderedMap<>();
    private final OrderedMap<String, CallRecord> withoutKey = new OrderedMap<>();

    // The records of commits that outlast the usual time, and so do not end in the order in which they were made.
    private final OrderedMap<String, CallRecord> lasting = new OrderedMap<>();
    private final NavigableSet<CallRecord> lastingByEnd = new TreeSet<>(BY_END);

    private final Map<String, Account> accounts = new HashMap<>();
    private final NavigableSet<Account> accountsBySize = new TreeSet<>(BY_SIZE);
    private final StateLedger ledger;
    private long bytes;

    /**
     * The size of the table when {@link CallEnds#finish} last began. It decides how long the end of a lease is remembered, and the tests'
     * model of the table cannot see it between two commands.
     */
    long tableBytesAtLastFinish;

    /** One user's records of calls that had an idempotency key. */
    private static final class Account {
        private final String userId;

        /** Without the lasting ones. */
        private final Deque<CallRecord> records = new ArrayDeque<>(1);

        private int count;
        private long bytes;

        Account(String userId) {
            this.userId = userId;
        }
    }

    CallRecords(TableClock clock, StateLedger ledger) {
        this.clock = clock;
        this.ledger = ledger;
    }

    /** An estimate of the heap that the records take. It is the same on all replicas. */
    public long bytes() {
        return bytes;
    }

    private long bytesOf(String userId) {
        Account account = accounts.get(userId);
        return account == null ? 0 : account.bytes;
    }

    int size() {
        return withKey.size() + withoutKey.size() + lasting.size();
    }

    /** @return null if there is no such record, or it has expired */
    @Nullable
    CallRecord get(String id, long nowMillis) {
        CallRecord record = find(id);
        return record == null || record.endMillis() <= clock.toTable(nowMillis) ? null : record;
    }

    private @Nullable CallRecord find(String id) {
        CallRecord record = withKey.get(id);
        record = record == null ? withoutKey.get(id) : record;
        return record == null ? lasting.get(id) : record;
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
            if (record.keepMillis() == 0) {
                withKey.putIfAbsent(record.id(), record);
                account.records.add(record);
            } else {
                lasting.putIfAbsent(record.id(), record);
                lastingByEnd.add(record);
            }
            account.count++;
            charge(account, StateBytes.of(record) + (account.bytes == 0 ? StateBytes.callAccount(account.userId) : 0));
        } else {
            withoutKey.putIfAbsent(stored.id(), stored.with("", madeMillis));
            bytes += StateBytes.of(stored);
        }
    }

    private void remove(CallRecord record) {
        if (record.hasKey()) {
            Account account = Objects.requireNonNull(accounts.get(record.userId()));
            if (record.keepMillis() == 0) {
                withKey.remove(record.id());
                account.records.remove(record);
            } else {
                lasting.remove(record.id());
                lastingByEnd.remove(record);
            }
            account.count--;
            charge(account, account.count == 0 ? -account.bytes : -StateBytes.of(record));
        } else {
            withoutKey.remove(record.id());
            bytes -= StateBytes.of(record);
        }
    }

    private void charge(Account account, long change) {
        accountsBySize.remove(account);
        account.bytes += change;
        bytes += change;
        if (account.count == 0) {
            accounts.remove(account.userId);
        } else {
            accountsBySize.add(account);
        }
    }

    /** Whether there is room for the record of a new call that has an idempotency key. */
    boolean admits(Request request, String senderId) {
        if (request instanceof Request.OfLease) {
            return true;
        }
        boolean freesLock = request.operation() == Operation.REVOKE_LOCK
                || request.operation() == Operation.REMOVE_LOCK
                || request.operation() == Operation.REMOVE_CHANNEL;
        return freesLock ? hasMarginFor(senderId) : hasRoom(senderId, bytes);
    }

    /** Whether there is room for a record of this user in the margin above the budget. */
    boolean hasMarginFor(String userId) {
        return hasRoom(userId, bytes - bytesMax() / MARGIN_DIVISOR);
    }

    /** Whether there is room for a record that only explains how a lease has ended, or that lasts longer than usual. */
    boolean hasRoomForOptionalRecord(String userId) {
        return hasRoom(userId, 2 * bytes);
    }

    private boolean hasRoom(String userId, long countedBytes) {
        return countedBytes <= bytesMax() || !(isHeavy(userId) || ledger.isFull());
    }

    private boolean isHeavy(String userId) {
        return !accountsBySize.isEmpty() && HEAVY_DIVISOR * bytesOf(userId) >= accountsBySize.last().bytes;
    }

    private long bytesMax() {
        StateQuota quota = ledger.quota();
        return quota == null || quota.callRecordBytesMax() == 0 ? Long.MAX_VALUE : quota.callRecordBytesMax();
    }

    private boolean isOverBudget() {
        return bytes > bytesMax();
    }

    /**
     * Drops the records that have expired. This is the last step of each command.
     *
     * @param evicts whether to drop the heaviest user's oldest records while the budget is exceeded, as the commands of formats before
     *     {@code FormatVersion.RETRIES_ONCE} do
     */
    void dropExcess(long nowMillis, boolean evicts) {
        long tableMillis = clock.toTable(nowMillis);
        for (int left = DROPS_PER_COMMAND_MAX; left > 0; left--) {
            CallRecord next = nextToEnd();
            if (next != null && next.endMillis() <= tableMillis) {
                remove(next);
                continue;
            }
            next = evicts ? nextToGiveWay() : null;
            if (next == null || next.madeMillis() + Call.WITHOUT_KEY_MILLIS > tableMillis) {
                return;
            }
            remove(next);
        }
    }

    private @Nullable CallRecord nextToEnd() {
        CallRecord usual = earlier(withKey.first(), withoutKey.first());
        return lastingByEnd.isEmpty() ? usual : earlier(usual, lastingByEnd.first());
    }

    private static @Nullable CallRecord earlier(@Nullable CallRecord one, @Nullable CallRecord other) {
        return one == null || (other != null && other.endMillis() < one.endMillis()) ? other : one;
    }

    private @Nullable CallRecord nextToGiveWay() {
        return isOverBudget() && !accountsBySize.isEmpty()
                ? accountsBySize.last().records.element()
                : null;
    }

    /**
     * @param evicts as for {@link #dropExcess}
     * @return the earliest time at which a command would drop a record, {@code Long.MAX_VALUE} for never
     */
    long nextDropMillis(boolean evicts) {
        CallRecord ending = nextToEnd();
        if (ending == null) {
            return Long.MAX_VALUE;
        }
        CallRecord givingWay = evicts ? nextToGiveWay() : null;
        return clock.toLeader(
                givingWay == null
                        ? ending.endMillis()
                        : Math.min(ending.endMillis(), givingWay.madeMillis() + Call.WITHOUT_KEY_MILLIS));
    }

    /** Copies of the records as they are now, with their times on the current leader's clock. The caller must close each copy. */
    List<OrderedMap<String, CallRecord>.Copy<CallRecord>> copies() {
        TableClock startClock = clock.copy();
        return List.of(withKey, withoutKey, lasting).stream()
                .map(records -> records.copy(each -> each.with(each.userId(), startClock.toLeader(each.madeMillis()))))
                .toList();
    }
}
