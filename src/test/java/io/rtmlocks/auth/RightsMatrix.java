// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.auth;

import io.rtmlocks.lock.Requests;
import io.rtmlocks.lock.model.ChannelKey;
import io.rtmlocks.lock.model.ChannelType;
import io.rtmlocks.lock.model.Commit;
import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Operation;
import io.rtmlocks.lock.model.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Every operation that needs a right, combined with every kind of rule, and whether the rule allows the operation on the lock
 * {@code room/door}. The tests of the gateway and of the shard share it.
 */
public final class RightsMatrix {
    private static final ChannelKey ROOM = new ChannelKey(ChannelType.MESSAGE, "room");
    private static final String DOOR = "door";

    private static final List<String> RIGHT_NAMES = List.of(
            "subscribe",
            "get",
            "create",
            "set",
            "acquire",
            "release",
            "revoke",
            "remove",
            "storage.read",
            "storage.write");

    /** The right that each operation needs. */
    private static final Map<Operation, String> REQUIRED_RIGHTS = Map.ofEntries(
            Map.entry(Operation.SUBSCRIBE, "subscribe"),
            Map.entry(Operation.GET_LOCK, "get"),
            Map.entry(Operation.SET_LOCK, "set"),
            Map.entry(Operation.ACQUIRE_LOCK, "acquire"),
            Map.entry(Operation.CANCEL_ACQUIRE, "acquire"),
            Map.entry(Operation.GET_TICKET, "acquire"),
            Map.entry(Operation.ASK_FOR_LOCK, "acquire"),
            Map.entry(Operation.CHANGE_WAIT, "acquire"),
            Map.entry(Operation.RELEASE_LOCK, "release"),
            Map.entry(Operation.COMMIT_LOCK, "release"),
            Map.entry(Operation.REVOKE_LOCK, "revoke"),
            Map.entry(Operation.ADMIT_WAITER, "revoke"),
            Map.entry(Operation.MOVE_WAITER, "revoke"),
            Map.entry(Operation.DROP_WAITER, "revoke"),
            Map.entry(Operation.REMOVE_LOCK, "remove"),
            Map.entry(Operation.GET_METADATA, "storage.read"),
            Map.entry(Operation.SET_METADATA, "storage.write"),
            Map.entry(Operation.UPDATE_METADATA, "storage.write"),
            Map.entry(Operation.REMOVE_METADATA, "storage.write"));

    /** Each pattern, with whether it covers the lock and whether it covers the whole channel. */
    private static final Map<String, List<Boolean>> PATTERNS = Map.ofEntries(
            Map.entry("room", List.of(true, true)),
            Map.entry("room/*", List.of(true, true)),
            Map.entry("*", List.of(true, true)),
            Map.entry("r*m/**", List.of(true, true)),
            Map.entry("room/door", List.of(true, false)),
            Map.entry("room/d*", List.of(true, false)),
            Map.entry("*/door", List.of(true, false)),
            Map.entry("room/gate", List.of(false, false)),
            Map.entry("room/doors", List.of(false, false)),
            Map.entry("rooms", List.of(false, false)),
            Map.entry("Room", List.of(false, false)));

    private RightsMatrix() {}

    /** @param ruleTexts the rules of the token */
    public record Row(Operation operation, List<String> ruleTexts, boolean isAllowed) {
        /** Whether the operation concerns one lock, not the whole channel. */
        public boolean isLockSpecific() {
            return !isChannelWide(REQUIRED_RIGHTS.getOrDefault(operation, ""));
        }

        /** The request that the shard receives. */
        public Request request() {
            return RightsMatrix.request(operation);
        }
    }

    public static List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        new TreeMap<>(REQUIRED_RIGHTS).forEach((operation, requiredRight) -> {
            rows.add(new Row(operation, List.of(), false));
            List<String> sufficientRights = rightsThatInclude(requiredRight);
            PATTERNS.forEach((pattern, coverage) -> {
                boolean isCovered = coverage.get(isChannelWide(requiredRight) ? 1 : 0);
                sufficientRights.forEach(
                        right -> rows.add(new Row(operation, List.of(pattern + '=' + right), isCovered)));
                rows.add(new Row(operation, List.of(pattern + "=*"), isCovered));
                rows.add(new Row(operation, List.of(pattern + '=' + allRightsExcept(sufficientRights)), false));
            });
        });
        return rows;
    }

    private static boolean isChannelWide(String right) {
        return right.equals("subscribe") || right.equals("get") || right.startsWith("storage.");
    }

    /** A session that may acquire a lock may also release it. */
    private static List<String> rightsThatInclude(String right) {
        return right.equals("release") ? List.of(right, "acquire") : List.of(right);
    }

    private static String allRightsExcept(List<String> left) {
        return String.join(
                ",", RIGHT_NAMES.stream().filter(name -> !left.contains(name)).toList());
    }

    private static Request request(Operation operation) {
        List<Metadata.Change> items = List.of(new Metadata.Change("k", "v", -1));
        return switch (operation) {
            case SUBSCRIBE -> new Request.Subscribe(ROOM, true, false, false);
            case GET_LOCK -> new Request.GetLock(ROOM, false, "", 0);
            case ASK_FOR_LOCK -> new Request.AskForLock(ROOM, DOOR, "");
            case CHANGE_WAIT -> new Request.ChangeWait(ROOM, DOOR, 0, null);
            case GET_TICKET -> new Request.GetLock(ROOM, false, DOOR, 0);
            case SET_LOCK -> new Request.SetLock(ROOM, DOOR, 30, true, false, 0, 0, 0, false, 0);
            case ACQUIRE_LOCK -> Requests.acquireExisting(ROOM, DOOR, null);
            case CANCEL_ACQUIRE -> new Request.CancelAcquire(ROOM, DOOR, 0);
            case RELEASE_LOCK -> Requests.release(ROOM, DOOR);
            case COMMIT_LOCK -> new Request.CommitLock(ROOM, DOOR, 0, List.of(), new Commit(List.of(), -1, false));
            case REVOKE_LOCK -> Requests.revoke(ROOM, DOOR);
            case REMOVE_LOCK -> new Request.RemoveLock(ROOM, DOOR, false, 0, 0);
            case ADMIT_WAITER -> new Request.AdmitWaiter(ROOM, DOOR, "bob");
            case MOVE_WAITER -> new Request.MoveWaiter(ROOM, DOOR, "bob", 1);
            case DROP_WAITER -> new Request.DropWaiter(ROOM, DOOR, "", "");
            case GET_METADATA -> new Request.GetMetadata(ROOM);
            default -> new Request.WriteMetadata(ROOM, operation, items, -1, new Request.LockGuard("", 0, false, ""));
        };
    }
}
