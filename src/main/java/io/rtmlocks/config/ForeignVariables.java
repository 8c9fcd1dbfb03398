// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the environment variables that begin with {@code RTM_} but are not meant for a node. */
final class ForeignVariables {
    /** For apps, such as the settings of the Django package. No setting of a node may begin with it. */
    private static final String APP_PREFIX = "RTM_LOCKS_";

    /** {@code check-client} sets it for the client that it runs. */
    private static final String CLIENT_URL = "RTM_URL";

    /** Kubernetes and Docker links derive variables from the names of other services and containers. */
    private static final Pattern LINK_NAME =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_.+|ENV_.+)");

    private static final Pattern LINK_ASSIGNMENT =
            Pattern.compile("[^=]*_(PORT=(tcp|udp|sctp)://.*|NAME=/[^/]+/[^/]+)");

    private ForeignVariables() {}

    /** A link to a service such as {@code rtm-cluster} has variables with the names of settings. Only their values tell them apart. */
    static boolean hasValueOfLink(String variable, String value) {
        return LINK_ASSIGNMENT.matcher(variable + '=' + value).matches();
    }

    /** @param settings the variables of all settings, because one of those with the wrong prefix is a mistake */
    static boolean isName(String variable, Set<String> settings) {
        boolean isOfApp = variable.startsWith(APP_PREFIX)
                && !settings.contains(variable.replace(APP_PREFIX, "RTM_"))
                && !settings.contains(variable.replace(APP_PREFIX, "RTM_LOCK_"));
        return isOfApp
                || variable.equals(CLIENT_URL)
                || ExecVariable.isName(variable)
                || LINK_NAME.matcher(variable).matches();
    }
}
