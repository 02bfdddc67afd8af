package io.mainstay.cli.coordination;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// A program and all processes that it starts. Thread-safe.
///
/// A process whose parent has exited is no longer a descendant. So each one is remembered once it
/// has been seen, and on Linux it is also found by a variable of its environment.
final class ProcessTree implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Path PROC = Path.of("/proc");

    /// Reads lines with a number of seconds and process ids. Kills the last line's processes when that
    /// time passes, because this JVM is paused, or when its input ends, because this JVM was killed.
    private static final String WATCHDOG =
            """
            trap '' HUP INT TERM
            while read -r seconds ids; do
                pids=$ids
                [ -z "$timer" ] || kill -USR1 $timer
                (trap 'kill -KILL $!; exit' USR1; sleep $seconds & wait $! && kill -KILL $pids) &
                timer=$!
            done
            [ -z "$pids" ] || kill -KILL $pids
            kill -USR1 $timer
            """;

    /// Leaves this process group where that is possible, because a signal may go to the whole group.
    private static final String DETACH =
            "command -v setsid && exec setsid sh -c \"$0\"; eval \"$0\"";

    private final Process program;
    private final String marker;
    private final LongSupplier deadlineNanos;

    // Guarded by this.
    private final Set<ProcessHandle> running = new HashSet<>();

    /// The processes that existed before the program.
    private Set<ProcessHandle> unrelated;

    private @Nullable OutputStream watchdog;
    private long sentDeadlineNanos;

    /// Starts the program.
    ///
    /// @param deadlineNanos returns when no process may run any more; it moves forward
    ProcessTree(ProcessBuilder builder, LongSupplier deadlineNanos) throws IOException {
        this.deadlineNanos = deadlineNanos;
        // Unique, so that nested commands keep theirs. A node would read MAINSTAY_* as a setting.
        marker = "HELD_MAINSTAY_LOCK_" + UUID.randomUUID().toString().replace("-", "");
        builder.environment().put(marker, "1");
        unrelated = ProcessHandle.allProcesses().collect(Collectors.toSet());
        program = builder.start();
        running.add(program.toHandle());
        watchdog = startWatchdog();
        notifyWatchdog();
    }

    private static @Nullable OutputStream startWatchdog() {
        try {
            return new ProcessBuilder("sh", "-c", DETACH, WATCHDOG)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .getOutputStream();
        } catch (IOException noShell) {
            return null;
        }
    }

    /// Waits until no process is left.
    ///
    /// @param onOutlived runs once if processes remain after the program has exited
    /// @return the program's exit code
    int waitFor(Runnable onOutlived) throws InterruptedException {
        do {
            refresh();
        } while (!program.waitFor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
        if (!awaitEnd(POLL_INTERVAL.multipliedBy(4))) {
            onOutlived.run();
            while (!refresh().isEmpty()) {
                Thread.sleep(POLL_INTERVAL);
            }
        }
        return program.exitValue();
    }

    /// Sends SIGTERM to all processes.
    void terminate() {
        Set<ProcessHandle> all = refresh();
        // The program goes first, or a script would run its next line when a child ends.
        program.toHandle().destroy();
        all.stream().filter(each -> each.pid() != program.pid()).forEach(ProcessHandle::destroy);
    }

    /// Sends SIGTERM, and SIGKILL to the processes that remain after the grace period.
    void stop(Duration grace) {
        terminate();
        try {
            awaitEnd(grace);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        // A process may start another one before it gets the signal.
        Set<ProcessHandle> killed = new HashSet<>();
        for (Set<ProcessHandle> all = refresh(); killed.addAll(all); all = refresh()) {
            all.forEach(ProcessHandle::destroyForcibly);
        }
    }

    private boolean awaitEnd(Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!refresh().isEmpty()) {
            if (System.nanoTime() - startNanos >= timeout.toNanos()) {
                return false;
            }
            Thread.sleep(20);
        }
        return true;
    }

    /// Returns the processes that are running now.
    private synchronized Set<ProcessHandle> refresh() {
        Set<ProcessHandle> before = Set.copyOf(running);
        // Checked before the search, so that one that starts a child and exits is not the last.
        running.removeIf(each -> !isRunning(each));
        Set<ProcessHandle> others = new HashSet<>();
        for (ProcessHandle each : ProcessHandle.allProcesses().toList()) {
            if (unrelated.contains(each)) {
                others.add(each);
            } else if (!running.contains(each) && isRunning(each)) {
                if (each.parent().filter(before::contains).isPresent() || hasMarker(each)) {
                    running.add(each);
                }
            }
        }
        unrelated = others;
        if (!running.equals(before) || deadlineNanos.getAsLong() != sentDeadlineNanos) {
            notifyWatchdog();
        }
        return Set.copyOf(running);
    }

    private boolean hasMarker(ProcessHandle process) {
        return read(process, "environ").contains(marker + "=");
    }

    /// A zombie has ended, but stays for ever in a container without an init process.
    private static boolean isRunning(ProcessHandle process) {
        String stat = read(process, "stat");
        return process.isAlive() && !stat.startsWith(") Z", stat.lastIndexOf(')'));
    }

    /// Returns an empty string if the file is missing or another user's.
    private static String read(ProcessHandle process, String file) {
        try {
            return Files.readString(
                    PROC.resolve(process.pid() + "/" + file), StandardCharsets.ISO_8859_1);
        } catch (IOException unreadable) {
            return "";
        }
    }

    private void notifyWatchdog() {
        if (watchdog != null) {
            String pids =
                    running.stream().map(each -> each.pid() + " ").collect(Collectors.joining());
            sentDeadlineNanos = deadlineNanos.getAsLong();
            double seconds = Math.max(0, sentDeadlineNanos - System.nanoTime()) / 1e9;
            try {
                watchdog.write(
                        String.format(Locale.ROOT, "%.2f %s\n", seconds, pids)
                                .getBytes(StandardCharsets.US_ASCII));
                watchdog.flush();
            } catch (IOException ended) {
                watchdog = null;
            }
        }
    }

    /// Ends the watchdog, which kills the processes that are left.
    @Override
    public synchronized void close() {
        try {
            if (watchdog != null) {
                watchdog.close();
            }
        } catch (IOException ended) {
            // It has exited already.
        }
        watchdog = null;
    }
}
