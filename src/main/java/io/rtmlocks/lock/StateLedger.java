// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.StateQuota;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How many bytes a table holds, in total and for each user, and how many it may hold. Any code that stores something in the table
 * {@linkplain #add adds} its {@link StateBytes} here, and subtracts them when it removes that thing. The sums are not stored in snapshots,
 * but counted again when a table is restored. The property test checks that both ways give the same sums.
 *
 * <pre>
 * what                                                | is charged to
 * ----------------------------------------------------+--------------------------------------------------------
 * a session, its grants, waits, notices and replies   | its user
 * a lock                                              | the user who created it
 * an item of storage                                  | its last author
 * a channel                                           | the creator of its first lock, else the author of its first item
 * deadlines, empty channels, replies beyond 4 KiB     | nobody (the 4 KiB are per session, see ReplyBudget)
 * the journal                                         | nobody
 * </pre>
 */
public final class StateLedger {

    /**
     * A user with fewer bytes than this in a table is left out of {@link #largeUsers}, and may keep adding state while the node is nearly
     * full.
     */
    public static final long LARGE_USER_BYTES = 64 * 1024;

    static final String NOBODY = "";

    private final Deadline.Queue deadlines;
    private final Map<String, Account> accounts = new HashMap<>();
    private final Set<String> largeUsers = new HashSet<>();

    private long bytes;
    private @Nullable StateQuota quota;
    private Set<String> usersAtShare = Set.of();

    private static final class Account {
        private long bytes;
    }

    StateLedger(Deadline.Queue deadlines) {
        this.deadlines = deadlines;
    }

    /** @param change the number of bytes added, which is negative if something was removed */
    void add(String userId, long change) {
        bytes += change;
        if (change == 0 || userId.isEmpty()) {
            return;
        }
        Account account = accounts.get(userId);
        if (account == null) {
            account = new Account();
            accounts.put(userId, account);
            bytes += StateBytes.account(userId);
        }
        boolean wasLarge = account.bytes >= LARGE_USER_BYTES;
        account.bytes += change;
        if (wasLarge && account.bytes < LARGE_USER_BYTES) {
            largeUsers.remove(userId);
        } else if (!wasLarge && account.bytes >= LARGE_USER_BYTES) {
            largeUsers.add(userId);
        }
        if (account.bytes == 0) {
            accounts.remove(userId);
            bytes -= StateBytes.account(userId);
        }
    }

    /** The estimated heap of the whole table. */
    public long bytes() {
        return bytes + (long) deadlines.size() * StateBytes.DEADLINE;
    }

    public long bytesOf(String userId) {
        Account account = accounts.get(userId);
        return account == null ? 0 : account.bytes;
    }

    /** The bytes of each user who has at least {@link #LARGE_USER_BYTES}. */
    public Map<String, Long> largeUsers() {
        return largeUsers.stream().collect(Collectors.toMap(userId -> userId, this::bytesOf));
    }

    /** @return null until a leader has set a quota. Without a quota, nothing is refused */
    public @Nullable StateQuota quota() {
        return quota;
    }

    void setQuota(@Nullable StateQuota newQuota) {
        quota = newQuota;
        usersAtShare = newQuota == null ? Set.of() : Set.copyOf(newQuota.usersAtShare());
    }

    public boolean isFull() {
        return quota != null && bytes() >= quota.bytesMax();
    }

    boolean isAtShare(String userId) {
        return quota != null && (bytesOf(userId) >= quota.userBytesMax() || usersAtShare.contains(userId));
    }
}
