package io.mainstay.server.backup;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// The blocking waits of backup threads, with all failures as [IOException]s.
final class BackupWaits {
    /// The wait for a leader, a replica change or a lagging replica.
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    interface Wait<T> {
        T get() throws InterruptedException, ExecutionException, TimeoutException;
    }

    private BackupWaits() {}

    static <T> T await(String description, Wait<T> wait) throws IOException {
        try {
            return wait.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } catch (ExecutionException e) {
            throw new IOException(Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        } catch (TimeoutException e) {
            throw new IOException("Timed out waiting for " + description, e);
        }
    }

    static void sleep(long ms) throws IOException {
        await(
                "a retry",
                () -> {
                    Thread.sleep(ms);
                    return true;
                });
    }

    /// See [RaftGroups#awaitCaughtUp(Duration)].
    static void catchUp(List<RaftGroup> replicas) throws IOException {
        try {
            RaftGroups.awaitCaughtUp(replicas, TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
