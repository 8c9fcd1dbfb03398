// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.oracle;

import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.Rejection;
import io.rtmlocks.lock.model.Request;
import io.rtmlocks.lock.model.StateQuota;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** What a quota refuses, which state is permanent or unused, and how unused locks make room. */
final class RoomRules {

    private final Oracle oracle;
    private final Model model;
    private final Oracle.Sizes sizes;

    RoomRules(Oracle oracle, Model model, Oracle.Sizes sizes) {
        this.oracle = oracle;
        this.model = model;
        this.sizes = sizes;
    }

    /** @return why there is no room for the request, null if there is */
    Rejection.@Nullable Cause refusalOf(Request request, ModelSession session) {
        StateQuota quota = model.budget.quota;
        if (quota == null) {
            return null;
        }
        boolean hasPart = quota.permanentBytesMax() > 0;
        boolean addsPermanent = hasPart && addsPermanent(request, session);
        if (!addsPermanent && !oracle.requests.adds(request, session)) {
            return null;
        }
        if (isFull() || (addsPermanent && permanentBytes() >= quota.permanentBytesMax())) {
            return Rejection.Cause.STATE_FULL;
        }
        String user = RequestRules.authorOf(request, session);
        long needed = model.budget.bytesOf(user) - (quota.unusedLockBytesMax() > 0 ? unusedBytes(user::equals) : 0);
        long permanent = permanentBytes(user::equals);
        boolean isAtShare = quota.usersAtShare().contains(user) || needed >= quota.userBytesMax();
        boolean hasMargin = hasPart && !addsPermanent && needed < permanent + permanent / 4;
        return isAtShare && !hasMargin ? Rejection.Cause.SHARE_FULL : null;
    }

    boolean isFull() {
        return isFullAt(model.budget.bytes());
    }

    boolean isFullAt(long tableBytes) {
        StateQuota quota = model.budget.quota;
        return quota != null && tableBytes - (quota.unusedLockBytesMax() > 0 ? unusedBytes() : 0) >= quota.bytesMax();
    }

    private boolean addsPermanent(Request request, ModelSession session) {
        if (request instanceof Request.SetLock set) {
            ModelLock lock = model.findLock(set.channel(), set.lockName());
            return !set.isTemporary() && (lock == null || lock.isTemporary);
        }
        boolean writes = request.commit() != null || request instanceof Request.WriteMetadata;
        return writes && oracle.requests.adds(request, session);
    }

    boolean hasRoomForChannel() {
        return model.nonEmptyChannels.size() - unusedChannels().size() < model.limits.channelsMax();
    }

    void removeExcess() {
        oracle.channels.evictEmptyChannels();
        int left = model.limits.deadlinesPerTickMax();
        while (left > 0
                && model.nonEmptyChannels.size() > model.limits.channelsMax()
                && !unusedChannels().isEmpty()) {
            for (ModelLock lock : model.locksIn(unusedChannels().get(0))) {
                remove(lock);
                left--;
            }
        }
        long bytesMax = model.budget.quota == null ? 0 : model.budget.quota.unusedLockBytesMax();
        for (; left > 0 && bytesMax > 0 && unusedBytes() > bytesMax; left--) {
            List<ModelLock> unused = unusedLocks();
            Comparator<ModelLock> byCreator = Comparator.comparingLong(lock -> -unused.stream()
                    .filter(other -> other.creator.equals(lock.creator))
                    .count());
            remove(unused.stream().sorted(byCreator).findFirst().orElseThrow());
        }
    }

    private void remove(ModelLock lock) {
        oracle.lifecycle.removeUnused(lock);
        oracle.channels.evictEmptyChannels();
    }

    /** The one that has been free longest first. */
    private List<ModelLock> unusedLocks() {
        return model.timers.stream()
                .filter(timer -> timer.kind().equals("unused"))
                .sorted(Comparator.comparingLong(Timer::serial))
                .map(timer -> (ModelLock) timer.subject())
                .filter(oracle.lifecycle::isUnused)
                .toList();
    }

    /** In the order in which their first locks became free. */
    private List<ChannelKey> unusedChannels() {
        List<ModelLock> unused = unusedLocks();
        return unused.stream()
                .filter(lock -> model.locksIn(lock.channel).get(0) == lock)
                .map(lock -> lock.channel)
                .filter(channel -> unused.containsAll(model.locksIn(channel))
                        && model.storage.items(channel).isEmpty())
                .toList();
    }

    long unusedBytes() {
        return unusedBytes(_ -> true) + unusedLocks().size() * sizes.deadline();
    }

    private long unusedBytes(Predicate<String> isUser) {
        return bytesOfLocks(unusedLocks(), isUser) + bytesOfChannels(unusedChannels(), isUser);
    }

    long permanentBytes() {
        return permanentBytes(_ -> true);
    }

    private long permanentBytes(Predicate<String> isUser) {
        List<ModelLock> locks =
                model.locks.stream().filter(lock -> !lock.isTemporary).toList();
        List<ChannelKey> channels = model.nonEmptyChannels.stream()
                .filter(channel -> !model.storage.items(channel).isEmpty()
                        || locks.stream().anyMatch(lock -> lock.channel.equals(channel)))
                .toList();
        long itemBytes = channels.stream()
                .flatMap(channel -> model.storage.items(channel).entrySet().stream())
                .filter(item -> isUser.test(item.getValue().revision().author()))
                .mapToLong(item -> sizes.item(
                        item.getKey(),
                        item.getValue().value(),
                        item.getValue().revision().author()))
                .sum();
        return itemBytes + bytesOfLocks(locks, isUser) + bytesOfChannels(channels, isUser);
    }

    private long bytesOfLocks(List<ModelLock> locks, Predicate<String> isUser) {
        return locks.stream()
                .filter(lock -> isUser.test(lock.creator))
                .mapToLong(lock -> sizes.lock(lock.name, lock.creator))
                .sum();
    }

    private long bytesOfChannels(List<ChannelKey> channels, Predicate<String> isUser) {
        return channels.stream()
                .filter(channel -> isUser.test(payerOf(channel)))
                .mapToLong(sizes::channel)
                .sum();
    }

    private String payerOf(ChannelKey channel) {
        List<ModelLock> locks = model.locksIn(channel);
        return locks.isEmpty()
                ? model.storage
                        .items(channel)
                        .values()
                        .iterator()
                        .next()
                        .revision()
                        .author()
                : locks.get(0).creator;
    }
}
