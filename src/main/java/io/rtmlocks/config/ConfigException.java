// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import java.util.List;

/** The configuration is invalid. Contains every problem, one sentence each. */
public final class ConfigException extends RuntimeException {
    private final List<String> problems;

    ConfigException(List<String> problems) {
        super(String.join("\n", problems));
        this.problems = List.copyOf(problems);
    }

    /** The problems: each names the setting, its value, its source and the allowed values. Never empty. */
    public List<String> problems() {
        return problems;
    }
}
