package io.mainstay.messaging.service;

import static org.awaitility.Awaitility.await;

import io.mainstay.kernel.group.GroupKind;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Three in-process nodes whose queues are in one raft group. The first node initially leads all
/// groups.
final class MessagingTestCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int QUEUES = GroupKind.DATA.id(1);

    private final List<MessagingTestNode> nodes = new ArrayList<>();

    /// Starts the nodes. Only the first one has the queues until [#promoteAllToVoters] is called.
    MessagingTestCluster(Path directory) throws Exception {
        nodes.add(new MessagingTestNode(1, directory, null));
        nodes.add(new MessagingTestNode(2, directory, nodes.getFirst()));
        nodes.add(new MessagingTestNode(3, directory, nodes.getFirst()));
        for (MessagingTestNode node : nodes) {
            node.addPeers(nodes);
        }
        for (MessagingTestNode node : nodes) {
            node.start();
        }
    }

    MessagingTestNode node(int id) {
        return nodes.get(id - 1);
    }

    int size() {
        return nodes.size();
    }

    void promoteAllToVoters() {
        nodes.stream().skip(1).forEach(nodes.getFirst()::promoteToVoter);
        await().atMost(TIMEOUT)
                .until(
                        () ->
                                nodes.getFirst().groups.group(QUEUES).status().voters().size()
                                        == nodes.size());
    }

    /// Transfers the leadership of the queues to a node, and waits until the first node knows the
    /// new leader.
    void transferLeadershipTo(int successor) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(
                        () -> {
                            nodes.forEach(node -> node.groups.resign(QUEUES, successor));
                            return nodes.getFirst().groups.group(QUEUES).status().leader()
                                    == successor;
                        });
    }

    @Override
    public void close() throws Exception {
        for (MessagingTestNode node : nodes) {
            node.close();
        }
    }
}
