package io.mainstay.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.zookeeper.differential.ZooKeeperWireClient;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestNode;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Tests a client that pipelines more writes than the node can accept.
class PipelinedChangesTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir Path home;

    /// Sends three times the bytes that a tree allows in flight.
    @Test
    void clientThatSendsTooMuchIsThrottled() throws Exception {
        int changes = 220;
        byte[] data = new byte[900_000];
        Queue<Code> responses = new ConcurrentLinkedQueue<>();
        try (NodeProcess node = NodeProcess.start(home);
                ZooKeeper client =
                        new ZooKeeper("127.0.0.1:" + node.zooKeeperPort(), 40_000, _ -> {})) {
            Conditions.await("a session", TIMEOUT, () -> client.getState().isConnected());
            client.create("/large", data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            for (int version = 0; version < changes; version++) {
                client.setData(
                        "/large",
                        data,
                        version,
                        (code, _, _, _) -> responses.add(Code.get(code)),
                        null);
            }
            Conditions.await("all answers", TIMEOUT, () -> responses.size() == changes);
            assertThat(responses).containsOnly(Code.OK);
        }
    }

    private static CreateRequest creation(String path) {
        return new CreateRequest(path, new byte[0], Ids.OPEN_ACL_UNSAFE, 0);
    }

    private static boolean exists(ZooKeeperWireClient client, String path) throws IOException {
        return client.call(OpCode.exists, new ExistsRequest(path, false)).header().getErr() == 0;
    }

    /// A node with a full disk still accepts deletes and reconnecting sessions.
    @Test
    void deleteIsNotAppliedAfterARejectedCreate() throws Exception {
        ConnectResponse session;
        try (TestNode node = EmbeddedNode.start(home);
                ZooKeeperWireClient client = new ZooKeeperWireClient(node.zooKeeperPort())) {
            session = client.handshake(0, new byte[16], 0);
            client.call(OpCode.create, creation("/old"));
        }
        DeleteRequest deletion = new DeleteRequest("/old", -1);
        try (TestNode node = EmbeddedNode.start(home, "disk.watermark-bytes=1024GiB");
                ZooKeeperWireClient first = new ZooKeeperWireClient(node.zooKeeperPort());
                ZooKeeperWireClient second = new ZooKeeperWireClient(node.zooKeeperPort())) {
            first.handshake(session.getSessionId(), session.getPasswd(), 0);
            first.sendAhead(OpCode.create, creation("/new"));
            assertThatThrownBy(() -> first.call(OpCode.delete, deletion))
                    .isInstanceOf(EOFException.class);

            second.handshake(session.getSessionId(), session.getPasswd(), 0);
            assertThat(exists(second, "/new")).isFalse();
            assertThat(exists(second, "/old")).isTrue();
            second.call(OpCode.delete, deletion);
            assertThat(exists(second, "/old")).isFalse();
        }
    }
}
