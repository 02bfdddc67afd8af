package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

/// Reads the cluster's status for a command that waits for replicas to move. The move continues in the
/// background, so a node that is briefly busy or down does not fail the command.
final class ClusterStatusPoller {

    private static final int MAX_FAILED_POLLS = 120;

    private final AdminClient client;
    private int failedPolls;

    ClusterStatusPoller(AdminClient client) {
        this.client = client;
    }

    /// Returns null if the caller should poll again.
    @Nullable Object poll() {
        try {
            Object cluster = client.get("/cluster");
            failedPolls = 0;
            return cluster;
        } catch (CliException failure) {
            if (failure.exitCode() == ExitCode.AUTH || ++failedPolls > MAX_FAILED_POLLS) {
                throw failure;
            }
            return null;
        }
    }
}
