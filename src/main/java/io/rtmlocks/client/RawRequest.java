// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.client;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the objects that the application passes to {@link LocksClient#request} into request fields: a deep copy that has only JSON
 * values, and has passed the {@link RequestCheck}.
 *
 * <p>The service ignores a field that is null or that it does not know. The request is refused if that could make it delete more than
 * intended, or run without one of the {@link Safeguards}. Any other unknown field is sent with a warning, because a later release may know
 * it.
 */
final class RawRequest {
    private static final System.Logger LOG = System.getLogger(LocksClient.class.getName());

    // The limits of JSON in protocol/README.md#frames
    private static final int DEPTH_MAX = 8;
    private static final int FIELD_NAME_LENGTH_MAX = 128;
    private static final int NUMBER_LENGTH_MAX = 32;
    private static final Pattern NUMBER = Pattern.compile("-?(?:0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");

    private static final int WARNINGS_MAX = 100;
    private static final Set<String> LOGGED_WARNINGS = ConcurrentHashMap.newKeySet();

    private static final String REMOVE_KEYS = "removeChannelMetadata";
    private static final Set<String> REMOVALS = Set.of("removeChannel", "removeLock", REMOVE_KEYS);

    /** Options that code ported from Agora's SDK still passes. They do not restrict what a removal deletes, so it can ignore them. */
    private static final Set<String> AGORA_OPTIONS = Set.of("addTimeStamp", "addUserId");

    private static final List<String> ITEM_FIELDS = List.of("key", "value", "revision");
    private static final List<String> WRITE_FIELDS =
            channelFieldsAnd("data lockName fencingToken mode ticket majorRevision");

    /** The fields of each operation that {@link LocksClient#request} can send. */
    static final Map<String, List<String>> FIELDS = Map.ofEntries(
            Map.entry(
                    "setLock",
                    channelFieldsAnd("lockName ttl ifExists maxHoldSeconds maxHolders renewable temporary moderated")),
            Map.entry("askForLock", channelFieldsAnd("lockName message")),
            Map.entry("commitLock", channelFieldsAnd("lockName lockNames fencingToken storage majorRevision then")),
            Map.entry("revokeLock", channelFieldsAnd("lockName owner fencingToken reason")),
            Map.entry("getLock", channelFieldsAnd("withQueue only whole")),
            Map.entry("getTicket", channelFieldsAnd("lockName fencingToken afterAcquire")),
            Map.entry("removeLock", channelFieldsAnd("lockName fencingToken onlyIfFree")),
            Map.entry("admitWaiter", channelFieldsAnd("lockName userId")),
            Map.entry("moveWaiter", channelFieldsAnd("lockName userId position")),
            Map.entry("dropWaiter", channelFieldsAnd("lockName userId all reason")),
            Map.entry("removeChannel", channelFieldsAnd("")),
            Map.entry("getChannelMetadata", channelFieldsAnd("")),
            Map.entry("setChannelMetadata", WRITE_FIELDS),
            Map.entry("updateChannelMetadata", WRITE_FIELDS),
            Map.entry(REMOVE_KEYS, WRITE_FIELDS));

    private final String operation;

    private RawRequest(String operation) {
        this.operation = operation;
    }

    /** The fields that identify a channel, followed by the given ones, which are separated by spaces. */
    private static List<String> channelFieldsAnd(String names) {
        return List.of(("channel channelType " + names).strip().split(" ", -1));
    }

    /** @throws LocksException if the request must not be sent */
    static Map<String, Object> fieldsOf(String operation, Map<String, ?> given) {
        RawRequest request = new RawRequest(operation);
        Map<String, Object> fields = request.copyOfObject(given, 1);
        List<String> known = FIELDS.get(operation);
        if (known != null) {
            request.check(fields, known);
            given.forEach((name, value) -> {
                // The copy lacks the null fields, but a misspelt safeguard is a mistake even if it is null.
                if (value == null && !known.contains(String.valueOf(name))) {
                    request.checkUnknownField(String.valueOf(name), "", candidatesFor(fields, known), false);
                }
            });
        }
        return fields;
    }

    private void check(Map<String, Object> fields, List<String> known) {
        checkObject(fields, known);
        for (String list : List.of("data", "storage")) {
            if (known.contains(list) && fields.get(list) instanceof List<?> items) {
                items.forEach(item -> checkItem(list, item));
            }
        }
    }

    private void checkItem(String list, Object item) {
        List<String> required = operation.equals(REMOVE_KEYS) ? List.of("key") : List.of("key", "value");
        if (!(item instanceof Map<?, ?> members && members.keySet().containsAll(required))) {
            throw refusal("an item of '" + list + "' must be a map with the fields " + required);
        }
        checkObject(members, ITEM_FIELDS);
    }

    private void checkObject(Map<?, ?> object, List<String> known) {
        Map<?, ?> understood = new LinkedHashMap<>(object);
        understood.keySet().retainAll(known);
        RequestCheck.check(operation, understood);
        object.forEach((name, value) -> {
            if (!understood.containsKey(name)) {
                checkUnknownField(name.toString(), value, candidatesFor(object, known), known.equals(ITEM_FIELDS));
            }
        });
    }

    /** The known fields that an unknown one may be meant as: the absent ones, and {@code channelType}, which the client fills in. */
    private static List<String> candidatesFor(Map<?, ?> object, List<String> known) {
        return known.stream()
                .filter(name -> !object.containsKey(name) || name.equals("channelType"))
                .toList();
    }

    /** Refuses the request if ignoring this field could lose data, and otherwise logs a warning. */
    private void checkUnknownField(String name, Object value, List<String> candidates, boolean isInItem) {
        for (String field : candidates) {
            if (Safeguards.isSafeguard(operation, field) && Safeguards.resembles(field, name, value)) {
                throw refusal("'" + name + "' is unknown and would be ignored: did you mean '" + field + "'?");
            }
        }
        boolean isHarmless = isInItem || (operation.equals(REMOVE_KEYS) && AGORA_OPTIONS.contains(name));
        if (REMOVALS.contains(operation) && !isHarmless) {
            throw refusal("'" + name + "' is unknown, and the request would delete regardless");
        }
        String warning = operation + " has no field '" + name + "', so the service may ignore it";
        if (LOGGED_WARNINGS.size() < WARNINGS_MAX && LOGGED_WARNINGS.add(warning)) {
            LOG.log(System.Logger.Level.WARNING, warning);
        }
    }

    private Map<String, Object> copyOfObject(Map<?, ?> object, int depth) {
        Map<String, Object> copy = new LinkedHashMap<>();
        object.forEach((key, value) -> {
            String name = String.valueOf(key);
            if (name.length() > FIELD_NAME_LENGTH_MAX) {
                throw refusal("the name of a field has more than " + FIELD_NAME_LENGTH_MAX + " characters");
            }
            if (value != null || Safeguards.isSafeguard(operation, name)) {
                copy.put(name, copyOf(name, value, depth + 1));
            }
        });
        return copy;
    }

    /** Copies a value as JSON. An object that has no JSON type, such as a UUID or an enum, is converted to its string form. */
    private Object copyOf(String name, @Nullable Object value, int depth) {
        return switch (value) {
            case null -> throw refusal("'" + name + "' must not be or contain null");
            case Number _ -> numberOf(name, value.toString());
            case Boolean _ -> value;
            case Map<?, ?> object -> {
                checkDepth(name, depth);
                yield copyOfObject(object, depth);
            }
            case Collection<?> items -> {
                checkDepth(name, depth);
                yield copyOfArray(name, items.toArray(), depth);
            }
            case Object array
            when array.getClass().isArray() -> {
                checkDepth(name, depth);
                yield copyOfArray(name, array, depth);
            }
            default -> String.valueOf(value.toString()); // toString() may return null
        };
    }

    private void checkDepth(String name, int depth) {
        if (depth > DEPTH_MAX) {
            throw refusal("'" + name + "' is nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    private List<Object> copyOfArray(String name, Object array, int depth) {
        return IntStream.range(0, Array.getLength(array))
                .mapToObj(index -> copyOf(name, Array.get(array, index), depth + 1))
                .toList();
    }

    /** Parses a number. Returns a {@code Long} or a {@code BigInteger} if the service would treat it as an integer. */
    private Number numberOf(String name, String text) {
        if (text.length() > NUMBER_LENGTH_MAX || !NUMBER.matcher(text).matches()) {
            throw refusal("'" + name + "' must be a finite number of at most " + NUMBER_LENGTH_MAX + " characters");
        }
        BigDecimal number = new BigDecimal(text);
        if (Math.abs(number.doubleValue()) <= (double) RequestCheck.SAFE_INTEGER_MAX
                && number.stripTrailingZeros().scale() <= 0) {
            return number.longValue();
        }
        return text.matches("-?[0-9]+") ? new BigInteger(text) : number;
    }

    private LocksException refusal(String reason) {
        return LocksException.invalid(operation, LocksException.MALFORMED, reason);
    }
}
