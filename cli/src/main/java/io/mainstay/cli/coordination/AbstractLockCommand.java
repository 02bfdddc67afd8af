package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Runs a program while holding permits of a lock. The subclass defines the requested and the total
/// number of permits.
abstract class AbstractLockCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the lock.")
    private String name = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description =
                    "Program to run while the lock is held, after --. It gets the fencing token in MAINSTAY_TOKEN_OF_LOCK; the guarded resource should reject a token lower than one it has seen.")
    private List<String> command = new ArrayList<>();

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            description = "Max time to wait for the lock (default: no limit).")
    private long waitSeconds = Long.MAX_VALUE / 1_000_000_000L;

    @Option(
            names = "--session",
            paramLabel = "SECONDS",
            description =
                    "Session timeout: the lock is released after this long without a heartbeat from this process (default: ${DEFAULT-VALUE}).")
    private int sessionSeconds = 15;

    abstract int permits();

    abstract int totalPermits();

    /// Returns the holder's data, which other clients can read.
    String holderData() {
        return "";
    }

    @Override
    protected int run(AdminClient client) {
        try (CliLockSession lock = new CliLockSession(client, name, sessionSeconds * 1_000)) {
            long token = lock.acquire(permits(), totalPermits(), holderData(), waitSeconds);
            return run(lock, token);
        }
    }

    private int run(CliLockSession lock, long token) {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        builder.environment().put("MAINSTAY_TOKEN_OF_LOCK", Long.toString(token));
        try (ProcessTree processes = new ProcessTree(builder, lock::lastSafeNanos)) {
            return await(lock, processes);
        } catch (IOException cause) {
            throw new CliException(
                    ExitCode.USAGE, "cannot run " + command.getFirst() + ": " + cause.getMessage());
        }
    }

    private int await(CliLockSession lock, ProcessTree processes) {
        lock.onLost(() -> processes.stop(lock.gracePeriod()));
        // The heartbeats continue while the hook waits, so the lock is held until the work has
        // ended.
        Thread onSignal =
                Thread.ofPlatform()
                        .name("mainstay-lock-stop")
                        .unstarted(
                                () -> {
                                    processes.terminate();
                                    lock.awaitClose();
                                });
        Runtime.getRuntime().addShutdownHook(onSignal);
        try {
            int code =
                    processes.waitFor(
                            () ->
                                    err().println(
                                                    "Holding lock "
                                                            + name
                                                            + " until the program's child processes have exited"));
            if (lock.isLost()) {
                throw new CliException(
                        ExitCode.FAILED,
                        "lock lost: the session expired or the node was unreachable for too long, so the program was terminated");
            }
            return code;
        } catch (InterruptedException stopped) {
            processes.stop(lock.gracePeriod());
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        } finally {
            try {
                Runtime.getRuntime().removeShutdownHook(onSignal);
            } catch (IllegalStateException shuttingDown) {
                // The hook is running, and ends when the lock is released.
            }
        }
    }
}
