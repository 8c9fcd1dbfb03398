// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock.model;

import org.jspecify.annotations.Nullable;

/**
 * The name and picture under which other users see an owner or a waiter, taken from the user's login token. Both parts are plain text, and
 * at least one is not empty.
 *
 * <p>Profiles are off by default, because the tokens of an identity provider often have a name and a picture that the operator has not
 * chosen to show to every subscriber.
 *
 * @param name a display name, or an empty text
 * @param picture the URL of an avatar, or an empty text
 */
public record Profile(String name, String picture) implements Described {

    /** Only this many entries of a list of owners or waiters include a profile, so that the events of a popular lock stay small. */
    public static final int LISTED_MAX = 20;

    @Override
    public void describe(FieldWriter out) {
        out.optionalText("name", name).optionalText("picture", picture);
    }

    static FieldWriter write(FieldWriter out, @Nullable Profile profile) {
        return profile == null ? out : out.object("profile", profile);
    }
}
