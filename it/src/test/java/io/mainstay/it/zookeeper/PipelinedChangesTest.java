package io.mainstay.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.HeldPorts;
import io.mainstay.testkit.NodeProcess;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// ZooKeeper's own client sends changes without waiting for their answers, and the node cannot take them all.
class PipelinedChangesTest {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final int SESSION_MS = 120_000;

    @TempDir Path home;
    private final Queue<Code> answers = new ConcurrentLinkedQueue<>();

    private static ZooKeeper client(int port) throws IOException {
        ZooKeeper client = new ZooKeeper("127.0.0.1:" + port, SESSION_MS, event -> {});
        Conditions.await("a session", SOON, () -> client.getState().isConnected());
        return client;
    }

    private static void create(ZooKeeper client, String path) throws Exception {
        client.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /// Asks until the client has a connection that lasts.
    private static boolean exists(ZooKeeper client, String path) throws Exception {
        while (true) {
            try {
                return client.exists(path, false) != null;
            } catch (KeeperException.ConnectionLossException again) {
                assertThat(client.getState().isAlive()).isTrue();
            }
        }
    }

    /// Three times the bytes that a tree has under way at most.
    @Test
    void whoSendsTooMuchIsHeldBack() throws Exception {
        int changes = 220;
        byte[] data = new byte[900_000];
        try (NodeProcess node = NodeProcess.start(home);
                ZooKeeper client = client(node.zooKeeperPort())) {
            create(client, "/large");
            for (int version = 0; version < changes; version++) {
                client.setData(
                        "/large",
                        data,
                        version,
                        (code, _, _, _) -> answers.add(Code.get(code)),
                        null);
            }
            Conditions.await("all answers", SOON, () -> answers.size() == changes);
            assertThat(answers).containsOnly(Code.OK);
        }
    }

    /// A full disk takes deletions.
    @Test
    void aDeletionDoesNotHappenBehindACreationThatWasRefused() throws Exception {
        int port = HeldPorts.take();
        String[] roomy = {
            "zookeeper.tree-ports=" + port, "coordination.max-session-ms=" + SESSION_MS
        };
        NodeProcess first = NodeProcess.start(home, roomy);
        try (first;
                ZooKeeper client = client(port)) {
            create(client, "/old");
            first.terminate();
            try (NodeProcess _ =
                    NodeProcess.start(home, roomy[0], roomy[1], "disk.watermark-bytes=1024GiB")) {
                assertThat(exists(client, "/old")).isTrue();
                client.create(
                        "/new",
                        new byte[0],
                        ZooDefs.Ids.OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT,
                        (int code, String _, Object _, String _) -> answers.add(Code.get(code)),
                        null);
                client.delete("/old", -1, (code, _, _) -> answers.add(Code.get(code)), null);
                Conditions.await("both answers", SOON, () -> answers.size() == 2);

                assertThat(answers.peek()).isEqualTo(Code.CONNECTIONLOSS);
                assertThat(exists(client, "/new")).isFalse();
                // A client that is told of the first before it has sent the second sends that on
                // its next connection.
                assertThat(exists(client, "/old")).isEqualTo(!answers.contains(Code.OK));
            }
        }
    }
}
