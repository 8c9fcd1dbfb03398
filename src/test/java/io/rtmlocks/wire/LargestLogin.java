// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Operation;
import io.vertx.core.json.JsonObject;
import java.util.Random;
import java.util.function.BiFunction;

/** Generates logins from {@link RequestFields}, with every field at its largest. A field of a type that is new to logins fails here. */
public final class LargestLogin {

    /** A text begins with the user's id and one of these, because a node might take it for something that it has made for the user. */
    private static final String SEPARATORS = "\n.: ";

    /** With one such character, a Java string needs two bytes for each of its characters. */
    private static final String WIDE = "ł";

    private LargestLogin() {}

    /** @param tokenOf makes a valid login token of at most so many characters for a user */
    public static JsonObject draw(Random random, int frameBytesMax, BiFunction<String, Integer, String> tokenOf) {
        String userId = padded(WIDE + random.nextInt(100), NameRules.BYTES_MAX - 1);
        JsonObject login = JsonObject.of("id", 1, "op", "login");
        for (Check check : RequestFields.of(Operation.LOGIN)) {
            if (check instanceof Field field && !field.equals(RequestFields.TOKEN)) {
                login.put(field.name(), largest(field, userId, random));
            }
        }
        // A first attempt takes another path than later ones.
        if (random.nextBoolean()) {
            login.put(RequestFields.ATTEMPT.name(), 1);
        }
        int restBytes = frameBytesMax - login.put("token", "").toBuffer().length();
        return login.put("token", tokenOf.apply(userId, restBytes));
    }

    private static Object largest(Field field, String userId, Random random) {
        if (field.equals(RequestFields.USER_ID)) {
            return userId;
        } else if (field.type() instanceof FieldType.Flag) {
            return true;
        } else if (field.type() instanceof FieldType.Range range) {
            return range.max();
        } else if (field.type() instanceof FieldType.Text text && text.lengthMax() != FieldType.Text.UNLIMITED) {
            String unique = WIDE + random.nextLong();
            String ofUser = userId + SEPARATORS.charAt(random.nextInt(SEPARATORS.length())) + unique;
            return padded(ofUser.length() <= text.lengthMax() ? ofUser : unique, text.lengthMax());
        }
        throw new AssertionError("say what the largest value of '" + field.name() + "' is");
    }

    private static String padded(String start, int length) {
        return start + "x".repeat(length - start.length());
    }
}
