package io.mainstay.messaging.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.messaging.queue.command.CommitRole;

import java.util.List;

/// Finds the prepared transactions without a decision, in the raft groups that this node leads.
record InDoubtCheck(HostedQueueGroups hosted) {
    void register(HealthChecks checks) {
        checks.addClusterCheck(
                "queue-transactions-in-doubt",
                "Queue transactions are prepared and wait for a decision",
                "Start the nodes of the deciding raft group, or the transaction manager. 'mainstay jms xa list' shows the XA branches.",
                this::deciders);
    }

    private List<String> deciders() {
        return hosted.all().stream()
                .flatMap(group -> group.dispatcher().awaitedDeciders().stream())
                .distinct()
                .sorted()
                .map(
                        decider ->
                                decider == CommitRole.XA
                                        ? "from an XA transaction manager"
                                        : "from raft group " + decider)
                .toList();
    }
}
