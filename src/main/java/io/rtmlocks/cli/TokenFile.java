// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.config.ConfigException;
import io.rtmlocks.config.ExecVariable;
import io.rtmlocks.config.Secret;
import java.io.File;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The latest login token in the file of {@code RTM_LOGIN_TOKEN_FILE}, which another program may renew. Thread-safe. */
final class TokenFile implements Supplier<String> {
    private final Map<String, String> environment;
    private final Consumer<String> messages;
    private String latest;
    private boolean isRead = true;

    /**
     * @param first what the file had at the start
     * @param messages receives the messages for the user
     */
    TokenFile(Map<String, String> environment, String first, Consumer<String> messages) {
        this.environment = environment;
        this.latest = first;
        this.messages = messages;
    }

    /**
     * Whether {@code RTM_LOGIN_TOKEN_FILE} names a regular file, which is safe to read again for a new token. A pipe is not: it can be read
     * only once, and may also be the command's standard input.
     */
    static boolean isNamedIn(Map<String, String> environment) {
        String name = environment.get(ExecVariable.RTM_LOGIN_TOKEN_FILE.name());
        return name != null && new File(name.strip()).isFile();
    }

    /** A file that is being rewritten may be empty or missing for a moment. The previous token is then used again. */
    @Override
    public synchronized String get() {
        try {
            latest = Secret.read(environment, ExecVariable.RTM_LOGIN_TOKEN.name())
                    .orElseThrow()
                    .value();
            isRead = true;
        } catch (ConfigException e) {
            if (isRead) {
                messages.accept("Could not renew the login token: " + e.getMessage());
            }
            isRead = false;
        }
        return latest;
    }
}
