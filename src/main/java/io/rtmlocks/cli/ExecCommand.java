// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.cli;

import static io.rtmlocks.wire.RequestFields.NOTICE_SECONDS_MAX;

import io.rtmlocks.cli.process.ChildProcess;
import io.rtmlocks.cli.process.InheritedDescriptors;
import io.rtmlocks.cli.process.NativeCommand;
import io.rtmlocks.cli.process.ProcessFamily;
import io.rtmlocks.cli.process.ProcessSignals;
import io.rtmlocks.cli.process.Watchdog;
import io.rtmlocks.cli.process.WatchdogProcess;
import io.rtmlocks.client.AcquireOptions;
import io.rtmlocks.client.ClientBuilder;
import io.rtmlocks.client.Grant;
import io.rtmlocks.client.LocksClient;
import io.rtmlocks.config.ExecVariable;
import io.rtmlocks.config.NodeAccess;
import io.rtmlocks.support.outbound.OutboundTls;
import io.rtmlocks.support.time.BootClock;
import io.rtmlocks.wire.NameRules;
import io.rtmlocks.wire.UnicodeText;
import java.io.IOException;
import java.math.BigDecimal;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code exec}: acquires a lock, runs a command, and releases the lock. It terminates the command before the lock expires or
 * reaches its maximum hold time, and as soon as it learns that somebody has taken the lock away.
 */
@Command(
        name = "exec",
        sortOptions = false,
        description = {
            "Runs a command while holding a lock.",
            "Reconnects and resumes its session if the connection drops. If the lock is lost, terminates the"
                    + " command and every process that it started."
        },
        footer = {
            "",
            "The command receives the environment variables RTM_FENCING_TOKEN, RTM_LOCK_CHANNEL and RTM_LOCK_NAME. Send the fencing"
                    + " token with every write: if the lock is revoked or removed, the command can keep running"
                    + " for the --grace period while another client owns the lock.",
            "",
            "The exit status is that of the command, 128 plus the number of the signal that ended it, or one of:",
            "   69  the service is unreachable or refused the request (use --create if the lock does not exist)",
            "   71  the watchdog process could not be started, so the command was not started or was terminated",
            "   75  another client owns the lock",
            "   76  the lock was lost, and the command was terminated",
            "   77  the login was refused, or the user is not allowed to acquire the lock",
            "  126  the command is not executable",
            "  127  the command does not exist",
            "",
            "After 69, do not assume that another machine is running the command. After 71, check the limits on"
                    + " processes and memory, and that Java and the jar are still in place.",
            "",
            "The command gets the same arguments, file descriptors, terminal and process group as it would"
                    + " without exec. It does not get the login token.",
            "",
            "Terminating the command:",
            "exec sends SIGTERM, waits for the --grace period, and then sends SIGKILL. The signals go to"
                    + " every process that the command has started; on systems other than Linux, only to its"
                    + " descendants. Whatever the reason for SIGTERM, the grace period ends early if the lock is about"
                    + " to expire, and the exit status is then 76.",
            "",
            "If the service cannot be reached, exec terminates the command before the lock can expire. With a"
                    + " ttl of 10s and the default grace period, SIGTERM comes 7.5s and SIGKILL 9.5s after the last"
                    + " message that the service confirmed; with a ttl of 30s, after 24.1s and 29.1s. The time before"
                    + " SIGTERM lets exec move to another node. If the lock has expired while the machine was asleep,"
                    + " the command is killed without a grace period.",
            "",
            "If the lock reaches its maximum hold time, or is taken over with a notice, exec prints the"
                    + " reason and terminates the command before the lock ends. The grace period is then at most half"
                    + " the hold time or notice.",
            "",
            "exec cannot terminate a process of another user, such as one started by sudo. It prints the"
                    + " process id, and keeps the lock until that process exits, the lock is revoked, or exec gets"
                    + " another SIGTERM.",
            "",
            "exec is not a sandbox. It finds the command's processes through /proc, and a process that it misses"
                    + " keeps running without the lock. It can miss a process that /proc hides (the mount option"
                    + " hidepid), and one that keeps forking and exiting. Once a process has lost its parent, exec"
                    + " recognizes it by its environment, and misses it if it has cleared or overwritten that. Such a"
                    + " process of another user is recognized by being in the process group of exec. It is missed if it"
                    + " has left that group, or if a process in the group has adopted it, as process 1 of a container"
                    + " may do.",
            "",
            "Signals:",
            "While exec is waiting for the lock, Ctrl-C or a signal such as SIGTERM makes it leave the queue"
                    + " and exit with 128 plus the signal number. Once the command is running, signals have these"
                    + " effects:",
            "- SIGTERM: exec terminates the command and then releases the lock.",
            "- Ctrl-C, SIGINT, SIGHUP and SIGCONT reach all processes of the command, which keeps the lock"
                    + " until it exits.",
            "- SIGUSR1, SIGUSR2, SIGALRM, SIGVTALRM, SIGPROF, SIGXCPU, SIGABRT, SIGIO, SIGPWR, SIGWINCH and"
                    + " SIGURG reach the command, but not its children. With Flight Recorder, exec ignores SIGUSR2.",
            "- Ctrl-Z, SIGTSTP, SIGTTIN and SIGTTOU: if the signal suspends the command, exec also suspends"
                    + " the command's other processes and itself. They are killed if the lock expires in the meantime.",
            "- SIGKILL and real-time signals kill exec, and the watchdog terminates the command.",
            "- SIGSTOP: the command keeps running until the watchdog kills it, just before the lock expires.",
            "- SIGQUIT, SIGPIPE and SIGXFSZ are not passed on, because Java handles them itself. Ctrl-\\"
                    + " reaches the command directly.",
            "",
            "timeout, systemctl stop and CI runners send their signal to all processes of a job. exec notices"
                    + " that through an idle shell in its process group, and passes the signal on only to processes that"
                    + " have left the group, so that the command's clean-up is not interrupted. The clean-up must still"
                    + " end within --grace. Keep --grace below the time that the sender allows, such as systemd's"
                    + " TimeoutStopSec.",
            "",
            "The watchdog:",
            "If exec is killed or crashes, the lock becomes free when its ttl has passed. A second Java"
                    + " process, named rtm-watchdog on Linux, therefore terminates the command, with a grace period of"
                    + " at most half the ttl. If exec is dead or suspended, the watchdog kills the command before the"
                    + " lock can expire. It ignores JAVA_TOOL_OPTIONS and similar variables. If it cannot be started or"
                    + " restarted, the exit status is 71.",
            "",
            "The command outlives its lock if exec and the watchdog are killed together, so send SIGKILL to"
                    + " exec alone or to the whole process group. On systems other than Linux, the command also outlives"
                    + " its lock if exec is killed just as it starts the command.",
            "",
            "Differences from flock:",
            "- A busy lock gives the status 75 instead of 1, and a missing command 127 instead of 69, so that"
                    + " a script can tell them from other failures.",
            "- With -n or -w 0, the lock is kept for at least 10s, because machines start the same job at"
                    + " slightly different times. --min-hold 0s turns that off.",
            "- The lock is created only with --create, so that a mistyped name does not become a second lock.",
            "- Background processes are terminated, and there is no form that locks a file descriptor,"
                    + " because a process cannot inherit a session.",
            "- File descriptors above 2 reach the command only on Linux, and sockets among them do not.",
            "- The archive's launcher is a shell script. If /bin/sh is dash, it drops exported bash functions and"
                    + " variables with names such as a.b. To pass those on, start exec with java -jar.",
            "- The lock is always exclusive, and there is no -c. Write sh -c '...' instead.",
            "",
            "Example: rtm-locks exec --create --timeout 1m nightly/backup -- ./backup.sh"
        })
final class ExecCommand extends ConsoleCommand implements Callable<Integer> {
    private static final int EXIT_STATUS_MAX = 255;

    /** Any error number but ENOENT. Java reports it only in the message. */
    private static final Pattern NOT_EXECUTABLE = Pattern.compile("error: (?!2\\b)\\d");

    /** How long {@code --no-wait} waits for the service to answer. */
    private static final Duration NO_WAIT_TIMEOUT = Duration.ofSeconds(10);

    /**
     * The default minimum hold time with {@code --no-wait}. Machines start the same scheduled job at slightly different times, so without a
     * minimum, a late machine could find the lock free again and repeat a short job.
     */
    private static final Duration NO_WAIT_HOLD = Duration.ofSeconds(10);

    /**
     * The longest minimum hold time that the service can be asked to enforce. For a longer {@code --min-hold}, this process keeps running
     * after the command has ended, and holds the lock itself.
     */
    private static final Duration MIN_HOLD_OF_SERVICE_MAX = Duration.ofDays(1);

    @Mixin
    private final ConfigCommand.FileOption config = new ConfigCommand.FileOption();

    @Option(
            names = "--url",
            paramLabel = "URL",
            split = ",",
            splitSynopsisLabel = ",",
            description =
                    "The URL of a node; use wss:// for TLS. For several nodes, separate the URLs with commas or repeat the option."
                            + " Default: the address in the configuration, such as ws://127.0.0.1:8080/rtm. For a private certificate"
                            + " authority, name its PEM file in RTM_OUTBOUND_TLS_AUTHORITY.")
    private @Nullable List<String> givenUrls;

    @Option(
            names = {"-u", "--user"},
            paramLabel = "USER",
            description = "The user id that owns the lock. Default: the name of the current operating system user.")
    private @Nullable String user;

    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "The login token. Prefer the environment variable RTM_LOGIN_TOKEN or RTM_LOGIN_TOKEN_FILE,"
                    + " because other users of this machine can read process arguments. Only the file is read again"
                    + " when the token is about to expire, so use it for a command that may outlast its token."
                    + " An expired token ends a wait with the status 77, and a running command with 76.")
    private @Nullable String token;

    @Option(
            names = "--create",
            description = "Create the lock if it does not exist; it is removed a few minutes after its last use.")
    private boolean create;

    @Option(
            names = "--ttl",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description =
                    "The ttl of a lock that --create creates: how long it stays owned after the connection is lost.")
    private @Nullable Duration ttl;

    @Option(names = "--stream", description = "Use the STREAM channel of that name instead of the MESSAGE channel.")
    private boolean stream;

    @Option(names = "--wait", description = "Wait in the queue indefinitely. This is the default.")
    private boolean wait;

    @Option(
            names = {"-w", "--timeout"},
            paramLabel = "TIME",
            converter = WaitConverter.class,
            description =
                    "Give up if the lock is not acquired within this time, such as 30s, 5m or 9.5. With 0, the same as --no-wait.")
    private @Nullable Duration timeout;

    @Option(
            names = {"-n", "--no-wait", "--nonblock"},
            description = "Give up at once if another client owns the lock.")
    private boolean noWait;

    @Option(
            names = {"-E", "--conflict-exit-code"},
            paramLabel = "STATUS",
            defaultValue = "" + ExitStatus.LOCK_BUSY,
            description =
                    "The exit status if another client owns the lock. With 0, no message is printed either. Default: ${DEFAULT-VALUE}")
    private int busyStatus;

    @Option(
            names = "--take-over",
            paramLabel = "TIME",
            converter = TimeOrZeroConverter.class,
            description = "Take the lock from its owner, ahead of all waiters, after this notice period (up to 60s,"
                    + " or 0s for no notice). Requires the revoke right.")
    private @Nullable Duration takeOver;

    @Option(names = "--reason", paramLabel = "TEXT", description = "With --take-over: the reason to show to the owner.")
    private String reason = "";

    @Option(
            names = "--note",
            paramLabel = "TEXT",
            description =
                    "A note that everybody who can see the lock can read, such as the host name or the purpose of the job.")
    private @Nullable String note;

    @Option(
            names = "--min-hold",
            paramLabel = "TIME",
            converter = TimeOrZeroConverter.class,
            description = "Keep the lock for at least this time, even if the command ends sooner, so that a short job"
                    + " runs on only one of several machines that start it at the same time. Default: 10s with"
                    + " --no-wait, else 0s. If this time is above 10s and there is no --ttl, it is also the ttl of a"
                    + " lock that --create creates, so that the lock is kept even if exec is killed.")
    private @Nullable Duration minHold;

    @Option(
            names = "--grace",
            paramLabel = "TIME",
            defaultValue = "5s",
            converter = TimeConverter.class,
            description =
                    "The time between SIGTERM and SIGKILL when the command is terminated. Default: ${DEFAULT-VALUE}."
                            + " It ends early if the lock is about to expire. If the service cannot be reached, SIGTERM comes at"
                            + " most half of the lock's ttl before that, or a fifth of a ttl below 30s.")
    private Duration grace = Duration.ZERO;

    @Option(
            names = "--leave-running",
            description = "When the command ends, let its background processes keep running without the lock. By"
                    + " default they are terminated before the lock is released.")
    private boolean leaveRunning;

    @Parameters(index = "0", paramLabel = "CHANNEL/LOCK", description = "The channel and the name of the lock.")
    private String lock = "";

    @Parameters(index = "1..*", paramLabel = "COMMAND", arity = "1..*", description = "The command and its arguments.")
    private List<String> command = List.of();

    static class TimeOrZeroConverter extends TimeConverter {
        @Override
        boolean isAllowed(Duration time) {
            return true;
        }
    }

    /** Also accepts seconds with a fraction, as flock does. */
    static final class WaitConverter extends TimeOrZeroConverter {
        @Override
        public Duration convert(String text) {
            return text.matches("[0-9]{1,9}[.][0-9]*|[.][0-9]+")
                    ? Duration.ofNanos(new BigDecimal(text).movePointRight(9).longValue())
                    : super.convert(text);
        }
    }

    @Override
    public Integer call() throws Exception {
        InheritedDescriptors descriptors = root().<RootCommand>getCommand().descriptors();
        if (Duration.ZERO.equals(timeout)) {
            timeout = null;
            noWait = true;
        }
        checkOptions();
        MessageQueue messages = new MessageQueue(err());
        NodeAccess access = config.nodeAccess();
        List<String> urls = givenUrls == null ? List.of(access.socketUrl()) : givenUrls;
        ServiceLink link = new ServiceLink(countServers(urls));
        LockAcquisition acquisition = new LockAcquisition(lock, timeLimit(), link, messages);
        ClientBuilder builder = clientBuilder(urls, messages)
                .sslContext(tlsFor(urls, access, link))
                .onLinkChange(link::onLinkChange)
                .onRetry(link::onRetry);
        List<String> names = lockNames(lock);
        if (isUnderSameLock(names)) {
            acquisition.warnOfOuterExec();
        }
        List<String> commandLine = command.getFirst().equals("--") ? command.subList(1, command.size()) : command;
        if (commandLine.isEmpty()) {
            throw usageError("missing command: put it after --");
        }
        LockedCommand locked =
                new LockedCommand(lock, new ExecMachine.Options(grace, minHold(), leaveRunning), messages);
        int status;
        Watchdog watchdog = new Watchdog(WatchdogProcess.program(), messages);
        watchdog.start();
        LocksClient client = builder.open();
        AutoCloseable signals = ProcessSignals.listen(signal -> locked.onSignal(signal, client::close));
        try {
            NativeCommand.prepare();
            // The command must not run without the watchdog process, so check that before acquiring. Otherwise exec
            // might take the lock from its owner, or block it for the minimum hold time, and then run nothing.
            awaitReady(watchdog);
            Grant grant = acquisition.acquire(client, names, acquireOptions(), !noWait);
            awaitReplacement(watchdog, grant);
            locked.begin();
            long nowMillis = BootClock.systemMillis();
            GrantWatch watch = new GrantWatch(grant, grace.toMillis(), link, nowMillis);
            watchdog.limitTo(watch.poll(nowMillis).deadlineMillis() - nowMillis);
            status = locked.run(start(commandLine, grant, descriptors, watchdog), watch);
        } catch (FailedException e) {
            watchdog.dismiss();
            locked.awaitEndBySignal();
            status = e.exitStatus() == ExitStatus.LOCK_BUSY ? busyStatus : e.exitStatus();
            if (status != ExitStatus.OK) {
                messages.accept(String.valueOf(e.getMessage()));
            }
        } finally {
            signals.close();
            client.close();
            messages.flush();
        }
        locked.endAsInterrupted(status);
        return status;
    }

    private static void awaitReady(Watchdog watchdog) throws FailedException, InterruptedException {
        try {
            watchdog.awaitReady();
        } catch (IOException e) {
            throw new FailedException(ExitStatus.NO_WATCHDOG, String.valueOf(e.getMessage()));
        }
    }

    /**
     * If the watchdog process has died while {@code exec} was queued for the lock, waits for a new one to start. Fails if the lock has
     * expired in the meantime.
     */
    private void awaitReplacement(Watchdog watchdog, Grant grant) throws FailedException, InterruptedException {
        awaitReady(watchdog);
        if (grant.validFor().isZero()) {
            throw new FailedException(ExitStatus.LOCK_LOST, "Lost " + lock + " before the command could start.");
        }
    }

    private ChildProcess start(
            List<String> commandLine, Grant grant, InheritedDescriptors descriptors, Watchdog watchdog)
            throws FailedException {
        Map<String, String> variables = Map.of(
                ExecVariable.RTM_FENCING_TOKEN.name(), String.valueOf(grant.token()),
                ExecVariable.RTM_LOCK_CHANNEL.name(), grant.channel(),
                ExecVariable.RTM_LOCK_NAME.name(), grant.lockName());
        try {
            Duration halfTtl = grant.ttl().dividedBy(2);
            return ChildProcess.start(
                    commandLine, variables, descriptors, watchdog, grace.compareTo(halfTtl) < 0 ? grace : halfTtl);
        } catch (IOException e) {
            String message = String.valueOf(e.getMessage());
            boolean exists = NOT_EXECUTABLE.matcher(message).find();
            throw new FailedException(
                    exists ? ExitStatus.COMMAND_NOT_EXECUTABLE : ExitStatus.COMMAND_NOT_FOUND, message);
        }
    }

    private boolean isUnderSameLock(List<String> names) {
        Map<String, String> variables = Map.of(
                ExecVariable.RTM_LOCK_CHANNEL.name(),
                names.getFirst(),
                ExecVariable.RTM_LOCK_NAME.name(),
                names.get(1));
        return environment().entrySet().containsAll(variables.entrySet()) || ProcessFamily.hasAncestorWith(variables);
    }

    private AcquireOptions acquireOptions() {
        AcquireOptions options = create ? AcquireOptions.CREATE : AcquireOptions.EXISTING;
        // If exec is killed, only the ttl keeps the lock taken, so a long minimum hold needs a long ttl.
        Duration lockTtl = ttl == null && minHold().compareTo(NO_WAIT_HOLD) > 0 ? minHold() : ttl;
        options = minHold().toSeconds() > 0 && minHold().compareTo(MIN_HOLD_OF_SERVICE_MAX) <= 0
                ? options.minHold(minHold())
                : options;
        options = lockTtl != null && lockTtl.toSeconds() > 0 ? options.ttl(lockTtl) : options;
        options = note == null ? options : options.note(note);
        return takeOver == null ? options : options.takeOver(takeOver, reason);
    }

    private Duration minHold() {
        return minHold != null ? minHold : noWait ? NO_WAIT_HOLD : Duration.ZERO;
    }

    private @Nullable Duration timeLimit() {
        return timeout != null ? timeout : noWait ? NO_WAIT_TIMEOUT : null;
    }

    private String userId() {
        return user == null ? System.getProperty("user.name", "") : user;
    }

    private void checkOptions() {
        String userId = userId();
        if (!NameRules.isLegal(userId)) {
            throw usageError(
                    "the user id '" + userId + "' " + NameRules.problem(userId) + ": choose another one with --user");
        }
        if ((noWait && (wait || timeout != null)) || (wait && timeout != null)) {
            throw usageError("use only one of --wait, --timeout and --no-wait");
        }
        if (takeOver == null && !reason.isEmpty()) {
            throw usageError("--reason requires --take-over");
        }
        if (noWait && takeOver != null && !takeOver.isZero()) {
            throw usageError("--no-wait cannot wait for a notice period: use --take-over 0s");
        }
        if (takeOver != null && takeOver.toSeconds() > NOTICE_SECONDS_MAX) {
            throw usageError("the notice period of --take-over can be at most " + NOTICE_SECONDS_MAX + "s");
        }
        checkLength("--reason", reason);
        checkLength("--note", note);
        if (busyStatus < 0 || busyStatus > EXIT_STATUS_MAX) {
            throw usageError("--conflict-exit-code " + busyStatus + ": expected 0 to " + EXIT_STATUS_MAX);
        }
    }

    private void checkLength(String option, @Nullable String text) {
        if (text != null && UnicodeText.length(text) > UnicodeText.MESSAGE_LENGTH_MAX) {
            throw usageError(option + " has more than " + UnicodeText.MESSAGE_LENGTH_MAX + " characters");
        }
    }

    private ClientBuilder clientBuilder(List<String> urls, MessageQueue messages) {
        try {
            ClientBuilder builder = LocksClient.builder(urls.isEmpty() ? "" : urls.getFirst(), userId())
                    .shuffleUrls(false);
            urls.stream().skip(1).forEach(builder::url);
            String first = token(token, ExecVariable.RTM_LOGIN_TOKEN.name());
            if (first != null && TokenFile.isNamedIn(environment()) && token == null) {
                builder.tokenSupplier(new TokenFile(nonEmptyVariables(), first, messages));
            } else {
                builder.token(first);
            }
            return stream ? builder.stream() : builder;
        } catch (IllegalArgumentException e) {
            throw usageError("--url " + e.getMessage());
        }
    }

    private static long countServers(List<String> urls) {
        return urls.stream()
                .map(url -> url.replaceFirst("(//[^/]*)/.*", "$1"))
                .distinct()
                .count();
    }

    private @Nullable SSLContext tlsFor(List<String> urls, NodeAccess access, ServiceLink link) {
        try {
            boolean needsTls = urls.stream().anyMatch(url -> url.matches("(?i)(https|wss):.*"));
            return needsTls
                    ? OutboundTls.context(
                            access.tlsAuthority(), reason -> link.onUnknownAuthority(reason, access.authorityAdvice()))
                    : null;
        } catch (GeneralSecurityException | IOException e) {
            throw usageError(String.valueOf(e.getMessage()));
        }
    }
}
