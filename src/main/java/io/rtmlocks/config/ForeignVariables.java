// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.config;

import java.util.Set;
import java.util.regex.Pattern;

/** Recognizes the environment variables that begin with {@code RTM_} but are not meant for a node. */
final class ForeignVariables {
    /** The prefix for an app's own variables, such as those of the Django package. No variable of a node's setting may begin with it. */
    private static final String APP_PREFIX = "RTM_LOCKS_";

    /** The command {@code check-client} sets this variable for the client that it runs. */
    private static final String CLIENT_URL = "RTM_URL";

    /** Kubernetes and Docker links derive variables from the names of other services and containers. */
    private static final Pattern LINK_NAME =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_.+|ENV_.+)");

    private static final Pattern LINK_ASSIGNMENT =
            Pattern.compile("[^=]*_(PORT=(tcp|udp|sctp)://.*|NAME=/[^/]+/[^/]+)");

    private ForeignVariables() {}

    /**
     * Whether Kubernetes or Docker has generated the variable for a linked service. A service with a name such as {@code rtm-cluster} gets
     * variables like {@code RTM_CLUSTER_PORT}, which is also a setting, so only the value can tell the two apart.
     */
    static boolean hasValueOfLink(String variable, String value) {
        return LINK_ASSIGNMENT.matcher(variable + '=' + value).matches();
    }

    /**
     * Whether the name shows that the variable is meant for another program.
     *
     * @param settings the variables of all settings. If a setting is mistakenly written with the prefix for apps, as in
     *     {@code RTM_LOCKS_HTTP_PORT}, the result is false, so that the mistake is reported
     */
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
