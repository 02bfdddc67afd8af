package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.io.PrintWriter;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Follows a node that leaves the cluster once other nodes have its replicas.
///
/// @param operation `replacement` or `removal`, for messages
/// @param node the node as the operator named it
/// @param progress receives a line for each change; null for no output
record NodeDeparture(String operation, String node, @Nullable PrintWriter progress) {
    private static final long POLL_INTERVAL_MS = 1_000;
    private static final int MAX_POLLS_NOT_LEAVING = 5;

    /// Waits until the node is no longer a cluster member.
    void await(AdminClient client, @Nullable Object nodeId) {
        String previousState = "";
        int pollsNotLeaving = 0;
        ClusterStatusPoller poller = new ClusterStatusPoller(client);
        while (true) {
            Object cluster = poller.poll();
            if (cluster == null) {
                sleep();
                continue;
            }
            Optional<?> member =
                    CliJson.list(cluster, "nodes").stream()
                            .filter(each -> Objects.equals(CliJson.member(each, "node"), nodeId))
                            .findFirst();
            if (member.isEmpty()) {
                return;
            }
            // A lagging node may not know about the request yet.
            pollsNotLeaving =
                    Boolean.FALSE.equals(CliJson.member(member.get(), "leaving"))
                            ? pollsNotLeaving + 1
                            : 0;
            if (pollsNotLeaving > MAX_POLLS_NOT_LEAVING) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "the %s was cancelled: node %s stays in the cluster"
                                .formatted(operation, TextTable.text(node)));
            }
            long votes =
                    CliJson.list(cluster, "groups").stream()
                            .filter(group -> CliJson.list(group, "voters").contains(nodeId))
                            .count();
            String state =
                    votes == 0
                            ? "The old node is no longer a voter in any raft group."
                            : "The old node is still a voter in "
                                    + QuantityFormatter.plural(votes, "raft group")
                                    + ".";
            if (progress != null && !state.equals(previousState)) {
                progress.println(state);
                progress.flush();
            }
            previousState = state;
            sleep();
        }
    }

    private void sleep() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException(
                    ExitCode.INTERRUPTED,
                    "interrupted; the " + operation + " continues in the background");
        }
    }
}
