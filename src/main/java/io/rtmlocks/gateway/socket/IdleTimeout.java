// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.gateway.socket;

import io.rtmlocks.config.Config.SessionSettings;
import io.rtmlocks.lock.model.Times;
import io.rtmlocks.support.time.TimerWheel;
import io.rtmlocks.support.time.TimerWheel.Timer;

/**
 * Detects that a client has gone silent (protocol/sessions.md). The connection becomes idle after {@code offlineAfterMs} without activity,
 * and expires after a further {@code rememberedMs}.
 *
 * <p>A browser answers pings even while the page's scripts are blocked or frozen. The client's last reply to a heartbeat therefore decides
 * whether pongs count as activity. Some clients never reply to heartbeats.
 *
 * <pre>
 * last heartbeat reply | what counts as activity
 * ---------------------+-------------------------------------------------------------------------------------------
 * none yet             | frames and pongs
 * has visible:true     | frames, and pongs for some minutes after the last frame, as a dialog may block the scripts
 * any other            | only frames, because a hidden page may be frozen
 * </pre>
 */
final class IdleTimeout {

    private final TimerWheel timers;
    private final SessionSettings settings;
    private final Runnable onIdle;
    private final Runnable onExpired;
    private boolean isIdle;
    private boolean repliesToHeartbeats;
    private boolean isVisible;
    private long lastReceivedMillis;

    /** When the last frame other than a pong arrived. */
    private long lastDataMillis;

    /** When the last frame or pong that counts as activity arrived. */
    private long lastActiveMillis;

    private Timer timer = Timer.NONE;

    /**
     * @param onIdle run when no frame that counts came for {@link SessionSettings#offlineAfterMs}
     * @param onExpired run when no frame came for {@link SessionSettings#rememberedMs} after that
     */
    IdleTimeout(TimerWheel timers, SessionSettings settings, Runnable onIdle, Runnable onExpired) {
        this.timers = timers;
        this.settings = settings;
        this.onIdle = onIdle;
        this.onExpired = onExpired;
        this.lastReceivedMillis = timers.millis();
        this.lastDataMillis = lastReceivedMillis;
        this.lastActiveMillis = lastReceivedMillis;
    }

    void start() {
        checkAfter(settings.offlineAfterMs());
    }

    /** @return when the last frame came */
    long lastReceivedMillis() {
        return lastReceivedMillis;
    }

    /** @param isPageVisible whether the user sees the page that replied */
    void onHeartbeatReply(boolean isPageVisible) {
        repliesToHeartbeats = true;
        isVisible = isPageVisible;
    }

    boolean isVisible() {
        return isVisible;
    }

    /**
     * A pong came.
     *
     * @return whether the connection was idle and is not any more
     */
    boolean onPong() {
        lastReceivedMillis = timers.millis();
        return countsPongs() && onActive();
    }

    /** Whether a pong that arrives now counts as activity. */
    boolean countsPongs() {
        boolean mayShowDialog =
                isVisible && timers.millis() - lastDataMillis < Times.DIALOG_MILLIS_MAX - settings.offlineAfterMs();
        return !repliesToHeartbeats || mayShowDialog;
    }

    /**
     * Records that a frame other than a pong has arrived.
     *
     * @return whether the connection was idle
     */
    boolean onReceived() {
        lastDataMillis = timers.millis();
        return onActive();
    }

    private boolean onActive() {
        lastReceivedMillis = timers.millis();
        lastActiveMillis = lastReceivedMillis;
        boolean wasIdle = isIdle;
        if (wasIdle) {
            isIdle = false;
            cancel();
            start();
        }
        return wasIdle;
    }

    private void checkAfter(long millis) {
        timer = timers.after(millis, this::check);
    }

    private void check() {
        long remainingMillis = lastActiveMillis + settings.offlineAfterMs() - timers.millis();
        if (remainingMillis > 0) {
            checkAfter(remainingMillis);
        } else {
            isIdle = true;
            timer = timers.after(settings.rememberedMs(), onExpired);
            onIdle.run();
        }
    }

    void cancel() {
        timer.cancel();
    }
}
