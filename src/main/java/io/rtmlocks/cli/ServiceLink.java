// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import io.rtmlocks.client.LinkState;
import io.rtmlocks.client.LocksException;
import io.rtmlocks.support.tls.UnknownAuthorityException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** What the client of {@code exec} has reported about the service, so that a message can name the cause of a delay. Thread-safe. */
final class ServiceLink {
    private final CompletableFuture<String> firstFailure = new CompletableFuture<>();
    private final CompletableFuture<LocksException> loginRefusal = new CompletableFuture<>();
    private final CompletableFuture<SSLException> distrust = new CompletableFuture<>();
    private final Set<String> untrustedServers = new HashSet<>();
    private final long servers;
    private boolean isConnected;
    private boolean wasConnected;
    private boolean isLoginRefused;
    private String failure = "no connection yet";
    private @Nullable String refusal;

    /** @param servers how many different servers the client tries */
    ServiceLink(long servers) {
        this.servers = servers;
    }

    synchronized void onLinkChange(LinkState state, String reason) {
        if (state == LinkState.CONNECTING) {
            return;
        }
        isConnected = state == LinkState.CONNECTED;
        wasConnected |= isConnected;
        isLoginRefused = state == LinkState.FAILED || (isLoginRefused && !isConnected);
        refusal = null;
        if (!isConnected) {
            failure = reason;
        }
        if (state == LinkState.DISCONNECTED) {
            firstFailure.complete(reason);
        }
    }

    /** @param advice the end of the message */
    synchronized void onUnknownAuthority(UnknownAuthorityException reason, String advice) {
        untrustedServers.add(reason.server());
        if (!wasConnected && untrustedServers.size() == servers) {
            distrust.complete(new SSLException("cannot connect to " + reason.server() + ": " + reason.getMessage()
                    + ". Name its PEM file in RTM_OUTBOUND_TLS_AUTHORITY." + advice));
        }
    }

    synchronized void onRetry(LocksException reason) {
        if (reason.operation().equals("login")) {
            isLoginRefused = true;
            loginRefusal.complete(reason);
        } else {
            refusal = reason.getMessage();
        }
    }

    /** The service has answered a request, so its earlier refusals are out of date. */
    synchronized void onDecided() {
        refusal = null;
    }

    synchronized boolean isConnected() {
        return isConnected;
    }

    synchronized boolean wasConnected() {
        return wasConnected;
    }

    /** Completes with the reason when a connection ends or cannot be opened. */
    CompletableFuture<String> firstFailure() {
        return firstFailure;
    }

    /** Completes when the service refuses a token that has just been read from its file. */
    CompletableFuture<LocksException> loginRefusal() {
        return loginRefusal;
    }

    /** Completes when every server has shown a certificate of an unknown authority, so that retries cannot help. */
    CompletableFuture<SSLException> distrust() {
        return distrust;
    }

    /** Explains to the user why the service has neither granted nor queued the request. */
    synchronized String whyUndecided() {
        if (!isConnected) {
            return failure;
        }
        return refusal == null ? "the service has not answered the request. See: rtm-locks nodes list" : refusal;
    }

    /** Why a grant has not been confirmed. */
    synchronized String whyUnconfirmed() {
        if (isLoginRefused) {
            return "the service no longer accepts the login (" + failure + ')';
        }
        if (refusal != null) {
            return "the service cannot confirm it (" + refusal + ')';
        }
        return "no answer from the service" + (isConnected ? "" : " (" + failure + ')');
    }
}
