// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Glob;
import io.rtmlocks.lock.model.LockPattern;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Parses the notation {@code CHANNEL/LOCK}, which is used on the command line, in settings and in the rights of a login token. A backslash
 * escapes the next character: {@code docs\/2024/plan} is the lock "plan" in the channel "docs/2024".
 */
public final class LockPath {

    private static final char ESCAPE = '\\';
    private static final Pattern ESCAPED = Pattern.compile("(?s)\\\\(.)");

    private LockPath() {}

    /**
     * Splits a path at its slash; the parts keep their escapes.
     *
     * @return one part, or two
     * @throws IllegalArgumentException when a part is empty or there is more than one slash
     */
    public static List<String> split(String path) {
        int slash = indexOfSlash(path, 0);
        if (slash < 0) {
            return List.of(path);
        }
        if (indexOfSlash(path, slash + 1) >= 0) {
            throw new IllegalArgumentException(
                    "\"" + path + "\" has more than one slash: escape a slash inside a name as \\/");
        }
        if (slash == 0 || slash == path.length() - 1) {
            throw new IllegalArgumentException("\"" + path + "\" is neither channel nor channel/lock");
        }
        return List.of(path.substring(0, slash), path.substring(slash + 1));
    }

    /**
     * Reads a pattern, in which {@code *} stands for any text. {@code CHANNEL} alone means all locks of the channel.
     *
     * @throws IllegalArgumentException when a part is empty or there is more than one slash
     */
    public static LockPattern pattern(String path) {
        List<String> parts = split(path);
        return new LockPattern(Glob.parse(parts.getFirst()), parts.size() == 1 ? Glob.ANY : Glob.parse(parts.get(1)));
    }

    private static int indexOfSlash(String path, int from) {
        for (int i = from; i < path.length(); i++) {
            if (path.charAt(i) == ESCAPE) {
                i++;
            } else if (path.charAt(i) == '/') {
                return i;
            }
        }
        return -1;
    }

    /**
     * Reads the path of one lock. Only a slash and a backslash can be escaped here, because dropping the backslash of a name such as
     * {@code CORP\alice} would select another lock.
     *
     * @return the names of the channel and of the lock
     * @throws IllegalArgumentException that says what is wrong with the path or with one of the names
     */
    public static List<String> names(String path) {
        List<String> names = split(path).stream().map(LockPath::unescape).toList();
        if (names.size() != 2) {
            throw new IllegalArgumentException("\"" + path + "\" does not name a lock: use CHANNEL/LOCK");
        }
        for (String name : names) {
            String problem = NameRules.problem(name);
            if (problem != null) {
                throw new IllegalArgumentException("the name \"" + name + "\" " + problem);
            }
        }
        return names;
    }

    private static String unescape(String part) {
        return ESCAPED.matcher(part).replaceAll(escape -> {
            if (!escape.group(1).equals("/") && !escape.group(1).equals("\\")) {
                throw new IllegalArgumentException(
                        "\"" + part + "\" has a single backslash: write a backslash inside a name as \\\\");
            }
            return "$1";
        });
    }
}
