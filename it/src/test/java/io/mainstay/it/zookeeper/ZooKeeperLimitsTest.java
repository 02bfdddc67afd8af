package io.mainstay.it.zookeeper;

import static io.mainstay.it.zookeeper.ZooKeeperClients.DEADLINE;
import static io.mainstay.it.zookeeper.ZooKeeperClients.connect;

import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.jute.BinaryOutputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.proto.ConnectRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.RequestHeader;
import org.apache.zookeeper.proto.SetWatches;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Requests, responses and trees that are much larger than usual.
@LongTest
class ZooKeeperLimitsTest {

    @TempDir static Path home;
    private static NodeProcess node;

    @BeforeAll
    static void start() {
        node =
                NodeProcess.start(
                        home,
                        "coordination.container-sweep-ms=3000",
                        "coordination.max-tree-bytes=56MiB",
                        "coordination.max-request-bytes=2MiB");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    /// A client that decides when it reads, and does not split its requests.
    private static final class RawClient implements AutoCloseable {
        private final Socket socket = new Socket();
        private final DataInputStream in;

        RawClient() throws IOException {
            socket.setReceiveBufferSize(64 << 10);
            socket.setSoTimeout((int) DEADLINE.toMillis());
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), node.zooKeeperPort()));
            in = new DataInputStream(socket.getInputStream());
            send(new ConnectRequest(0, 0, 40_000, 0, new byte[16], false));
            in.skipNBytes(in.readInt());
        }

        void send(Record... records) throws IOException {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            for (Record record : records) {
                record.serialize(BinaryOutputArchive.getArchive(bytes), "");
            }
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(bytes.size());
            bytes.writeTo(out);
        }

        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    private static Op create(String path, CreateMode mode) {
        return Op.create(path, null, OPEN_ACL_UNSAFE, mode);
    }

    @Test
    void znodesUpToTheConfiguredLimitAreStoredAndSurviveAKill() throws Exception {
        byte[] data = new byte[1_600_000];
        new Random(1).nextBytes(data);
        try (ZooKeeper client = connect(node.zooKeeperPort())) {
            client.create("/large", data, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThatThrownBy(() -> client.setData("/large", new byte[2 << 20], -1))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThat(client.exists("/large", false).getVersion()).isZero();
        }
        node.kill();
        node.restart();
        try (ZooKeeper client = connect(node.zooKeeperPort())) {
            assertThat(client.getData("/large", false, null)).isEqualTo(data);
        }
    }

    @Test
    void setWatchesAboveTheLimitClosesTheConnection() throws Exception {
        List<String> paths = Collections.nCopies(30_000, "/" + "w".repeat(100));
        try (RawClient client = new RawClient()) {
            int first;
            try {
                client.send(
                        new RequestHeader(-8, OpCode.setWatches),
                        new SetWatches(0, List.of(), paths, List.of()));
                first = client.in.read();
            } catch (SocketException reset) {
                first = -1;
            }
            assertThat(first)
                    .as("end of stream instead of an error that clients ignore")
                    .isEqualTo(-1);
        }
    }

    @Test
    void aWatchEventBehindALargeListingIsDelivered() throws Exception {
        try (ZooKeeper writer = connect(node.zooKeeperPort())) {
            writer.multi(List.of(create("/wide", CreateMode.PERSISTENT)));
            for (int i = 0; i < 50; i++) {
                writer.multi(
                        List.of(create("/wide/" + i + "x".repeat(500_000), CreateMode.EPHEMERAL)));
            }
            // It sends no pings, so its session could expire during the writes above.
            try (RawClient reader = new RawClient()) {
                reader.send(
                        new RequestHeader(1, OpCode.getChildren),
                        new GetChildrenRequest("/wide", true));
                int listingBytes = reader.in.readInt();
                assertThat(listingBytes).isGreaterThan(24_000_000);
                writer.multi(List.of(create("/wide/event", CreateMode.EPHEMERAL)));
                reader.in.skipNBytes(listingBytes);
                reader.in.readInt();
                assertThat(reader.in.readInt()).as("xid of a watch event").isEqualTo(-1);
            }
        }
    }

    @Test
    void aTreeStopsGrowingAtItsLimit() throws Exception {
        byte[] data = new byte[1 << 20];
        Queue<Code> codes = new ConcurrentLinkedQueue<>();
        try (ZooKeeper client = connect(node.zooKeeperPort())) {
            client.multi(List.of(create("/full", CreateMode.PERSISTENT)));
            // More than the limit, and more large commands than the kernel admits at once.
            for (int i = 0; i < 60; i++) {
                client.create(
                        "/full/",
                        data,
                        OPEN_ACL_UNSAFE,
                        CreateMode.PERSISTENT_SEQUENTIAL,
                        (code, _, _, _) -> codes.add(Code.get(code)),
                        null);
            }
            Conditions.await("all responses", DEADLINE, () -> codes.size() == 60);
            assertThat(codes).containsOnly(Code.OK, Code.BADARGUMENTS);
            client.setData("/full/0000000000", data, 0);
            assertThat(client.getChildren("/full", false))
                    .hasSize(Collections.frequency(codes, Code.OK));
            ZKUtil.deleteRecursive(client, "/full");
            client.create("/full", data, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        }
    }

    @Test
    void aMultiReadWithAHugeResponseIsRejected() throws Exception {
        try (ZooKeeper client = connect(node.zooKeeperPort())) {
            client.create("/read", new byte[1 << 20], OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            assertThatThrownBy(() -> client.multi(Collections.nCopies(1_000, Op.getData("/read"))))
                    .isInstanceOf(KeeperException.BadArgumentsException.class);
            assertThat(client.multi(Collections.nCopies(3, Op.getData("/read")))).hasSize(3);
        }
    }

    @Test
    void aRecursiveDeletionThatWouldFillTheHeapIsRejected() throws Exception {
        String parent = "/many/" + "p".repeat(500_000);
        String url = node.httpUrl() + "/api/v1/coordination/znodes?all=true&path=/many";
        try (ZooKeeper client = connect(node.zooKeeperPort())) {
            client.multi(
                    List.of(
                            create("/many", CreateMode.PERSISTENT),
                            create(parent, CreateMode.PERSISTENT)));
            for (int i = 0; i < 70; i++) {
                client.multi(List.of(create(parent + "/" + i, CreateMode.EPHEMERAL)));
            }
            assertThat(TestHttp.call("DELETE", url, "").body()).contains("TOO_LARGE");
        }
        assertThat(TestHttp.call("DELETE", url, "").body()).containsPattern("\"changes\":\\s*2");
    }

    /// At 1,000 containers per interval this would take two minutes.
    @Test
    void oneSweepDeletesAllEmptyContainers() throws Exception {
        try (ZooKeeper client = connect(node.zooKeeperPort())) {
            client.multi(List.of(create("/locks", CreateMode.PERSISTENT)));
            for (int batch = 0; batch < 20; batch++) {
                List<Op> ops = new ArrayList<>();
                for (int i = 0; i < 2_000; i++) {
                    String container = "/locks/" + batch + "-" + i;
                    ops.add(create(container, CreateMode.CONTAINER));
                    ops.add(create(container + "/a", CreateMode.PERSISTENT));
                    ops.add(Op.delete(container + "/a", -1));
                }
                client.multi(ops);
            }
            Conditions.await(
                    "no containers",
                    DEADLINE,
                    () -> client.exists("/locks", false).getNumChildren() == 0);
        }
    }
}
