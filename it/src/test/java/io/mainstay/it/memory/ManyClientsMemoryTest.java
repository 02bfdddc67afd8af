package io.mainstay.it.memory;

import static io.mainstay.it.memory.FullStores.TIMEOUT;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.common.memory.StoreKind;
import io.mainstay.it.nacos.NacosWireClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import jakarta.jms.BytesMessage;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Each client asks for little, or sends little, but together they ask for more than the heap.
@LongTest
@Tag("memory-clients")
class ManyClientsMemoryTest {

    @TempDir Path home;

    private final FullStores stores = new FullStores();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private NodeProcess node;

    @BeforeEach
    void start() {
        node = NodeProcess.start(JavaProcess.sameJava(), FullStores.jvmFlags(256, "G1"), home);
    }

    @AfterEach
    void othersStillWork() throws Exception {
        try (NodeProcess stopped = node) {
            stores.assertOthersWork(node);
            assertThat(stopped.process().log()).doesNotContain("OutOfMemory", "Memory is low");
            for (AutoCloseable client : clients) {
                client.close();
            }
            Conditions.await("empty buffers", TIMEOUT, () -> FullStores.hasEmptyBuffers(node));
        }
    }

    private Connection connectAmqp() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(node.address());
        factory.setPort(node.amqpPort());
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection();
        clients.add(connection::abort);
        return connection;
    }

    private Socket connect(String listener) throws IOException {
        Socket socket = new Socket();
        clients.add(socket);
        socket.setReceiveBufferSize(8 << 10);
        socket.setSoTimeout(StoreClient.TIMEOUT_MS);
        socket.connect(new InetSocketAddress(node.address(), node.port(listener)));
        return socket;
    }

    private Socket connectStomp() throws IOException {
        Socket socket = connect("stomp");
        send(socket, "CONNECT\naccept-version:1.2\nhost:/\nlogin:guest\npasscode:guest\n\n\0");
        assertThat(readFrame(socket)).startsWith("CONNECTED");
        return socket;
    }

    private static void send(Socket socket, String frames) throws IOException {
        socket.getOutputStream().write(frames.getBytes(StandardCharsets.US_ASCII));
    }

    private static String readFrame(Socket socket) throws IOException {
        StringBuilder frame = new StringBuilder();
        InputStream in = socket.getInputStream();
        for (int next = in.read(); next > 0; next = in.read()) {
            frame.append((char) next);
        }
        return frame.toString().strip();
    }

    /// The paused node finds the bytes in all its sockets.
    private void sendAtOnce(List<Socket> sockets, byte[] bytes) throws Exception {
        signal("STOP");
        try {
            for (Socket socket : sockets) {
                socket.getOutputStream().write(bytes);
            }
        } finally {
            signal("CONT");
        }
    }

    private void signal(String name) throws Exception {
        assertThat(
                        new ProcessBuilder("sh", "-c", "kill -" + name + " " + node.process().pid())
                                .start()
                                .waitFor())
                .isZero();
    }

    @Test
    void thousandsPublishAtTheSameInstant() throws Exception {
        Channel channel = connectAmqp().createChannel();
        channel.queueDeclare("burst", true, false, false, null);
        List<Socket> publishers = new ArrayList<>();
        for (int i = 0; i < 4_000; i++) {
            publishers.add(connectStomp());
        }
        String message =
                "SEND\ndestination:/amq/queue/burst\npersistent:true\nreceipt:1\n\n"
                        + "x".repeat(60_000)
                        + "\0";

        sendAtOnce(publishers, message.getBytes(StandardCharsets.US_ASCII));

        for (Socket publisher : publishers) {
            assertThat(readFrame(publisher)).startsWith("RECEIPT");
        }
        assertThat(channel.messageCount("burst")).isEqualTo(4_000);
    }

    @Test
    void thousandsOfAmqpClientsPublishAtTheSameInstant() throws Exception {
        Channel channel = connectAmqp().createChannel();
        channel.queueDeclare("burst", true, false, false, null);
        channel.queueBind("burst", "amq.fanout", "");
        List<Socket> publishers = new ArrayList<>();
        for (int i = 0; i < 4_000; i++) {
            Socket socket = connect("amqp");
            AmqpBytes.logIn(socket);
            socket.getOutputStream().write(new AmqpBytes().open().toArray());
            publishers.add(socket);
        }

        sendAtOnce(publishers, new AmqpBytes().publish("amq.fanout", 1, 60_000, 60_000).toArray());

        Conditions.await("all messages", TIMEOUT, () -> channel.messageCount("burst") == 4_000);
    }

    @Test
    void smallTransactionsAreRejectedWhenTheirSumIsTooLarge() throws Exception {
        String frames =
                "BEGIN\ntransaction:t\n\n\0SEND\ndestination:/queue/q\ntransaction:t\nreceipt:1\n\n"
                        + "x".repeat(400_000)
                        + "\0";
        List<String> responses = new ArrayList<>();
        for (int i = 0; i < 700; i++) {
            Socket socket = connectStomp();
            send(socket, frames);
            responses.add(readFrame(socket));
        }

        assertThat(responses.subList(0, 50)).allMatch(frame -> frame.startsWith("RECEIPT"));
        assertThat(responses.getLast())
                .startsWith("ERROR")
                .contains("the open transactions of all connections");
    }

    @Test
    void compressedBodiesAreInflatedAsMemoryAllows() throws Exception {
        var factory =
                new ActiveMQConnectionFactory(
                        "tcp://" + node.address() + ":" + node.port("openwire"));
        factory.setUseCompression(true);
        CyclicBarrier together = new CyclicBarrier(40);
        List<Callable<Void>> sends = new ArrayList<>();
        for (int i = 0; i < together.getParties(); i++) {
            var connection = factory.createConnection("guest", "guest");
            clients.add(connection);
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(session.createQueue("zeros"));
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(new byte[12 << 20]);
            sends.add(
                    () -> {
                        together.await();
                        producer.send(message);
                        return null;
                    });
        }

        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Void> send : threads.invokeAll(sends, 2, TimeUnit.MINUTES)) {
                send.get();
            }
        }
        assertThat(connectAmqp().createChannel().messageCount("zeros")).isEqualTo(40);
    }

    @Test
    void stalledStreamReadersDropTheirReadAhead() throws Exception {
        Channel publisher = connectAmqp().createChannel();
        publisher.queueDeclare("events", true, false, false, Map.of("x-queue-type", "stream"));
        publisher.confirmSelect();
        // More than the cache of the latest messages holds.
        for (int i = 0; i < 1_000; i++) {
            publisher.basicPublish("", "events", null, new byte[50_000]);
        }
        publisher.waitForConfirmsOrDie(StoreClient.TIMEOUT_MS);

        Connection connection = connectAmqp();
        CountDownLatch firstMessages = new CountDownLatch(5_000);
        for (int i = 0; i < 50; i++) {
            Channel channel = connection.createChannel();
            channel.basicQos(1);
            for (int j = 0; j < 100; j++) {
                channel.basicConsume(
                        "events",
                        false,
                        Map.of("x-stream-offset", "first"),
                        (_, _) -> firstMessages.countDown(),
                        _ -> {});
            }
        }
        assertThat(firstMessages.await(2, TimeUnit.MINUTES)).isTrue();

        Channel reader = connectAmqp().createChannel();
        CountDownLatch all = new CountDownLatch(1_000);
        reader.basicQos(10);
        reader.basicConsume(
                "events",
                false,
                Map.of("x-stream-offset", "first"),
                (_, delivery) -> {
                    reader.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
                    all.countDown();
                },
                _ -> {});
        assertThat(all.await(2, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void channelsAreCountedAndThenRejected() throws Exception {
        long idleBytes = FullStores.liveBytes(node);
        Connection first = connectAmqp();
        for (int i = 0; i < 2_000; i++) {
            first.createChannel();
        }
        for (int connections = 0; connections < 4; connections++) {
            Connection connection = connectAmqp();
            for (int i = 0; i < 2_000; i++) {
                connection.createChannel();
            }
        }
        assertThat(FullStores.liveBytes(node) - idleBytes)
                .isLessThan(FullStores.bytes(node, "buffers.usedBytes") * 11 / 10);

        assertThatThrownBy(
                        () -> {
                            for (int connections = 0; connections < 20; connections++) {
                                Connection connection = connectAmqp();
                                for (int i = 0; i < 2_000; i++) {
                                    connection.createChannel();
                                }
                            }
                        })
                .hasStackTraceContaining("no memory for more channels");
        assertThat(first.isOpen()).isTrue();
    }

    @Test
    void watchesAreCountedAndThenRejected() throws Exception {
        ZooKeeper modest = connectZooKeeper();
        long idleBytes = FullStores.liveBytes(node);
        for (int i = 0; i < 10; i++) {
            assertThat(watch(connectZooKeeper(), "/shared/")).containsOnly(Code.NONODE);
        }
        ZooKeeper first = connectZooKeeper();
        assertThat(watch(first, "/own/")).containsOnly(Code.NONODE);
        assertThat(FullStores.liveBytes(node) - idleBytes)
                .isLessThan(FullStores.bytes(node, "buffers.usedBytes") * 11 / 10);

        ZooKeeper last = connectZooKeeper();
        Set<Code> results = new HashSet<>();
        for (int i = 0; i < 100 && !results.contains(Code.BADARGUMENTS); i++) {
            results.addAll(watch(last, "/many-" + i + "/"));
        }
        assertThat(results).containsExactlyInAnyOrder(Code.NONODE, Code.BADARGUMENTS);
        assertThatThrownBy(
                        () ->
                                last.addWatch(
                                        "/" + "p".repeat(100_000),
                                        _ -> {},
                                        AddWatchMode.PERSISTENT))
                .isInstanceOf(KeeperException.BadArgumentsException.class);
        assertThat(first.exists(watchedPath("/own/", 0), true)).isNull();

        CountDownLatch fired = new CountDownLatch(1);
        assertThat(modest.exists("/lock", _ -> fired.countDown())).isNull();
        modest.create("/lock", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        assertThat(fired.await(1, TimeUnit.MINUTES)).isTrue();
    }

    @Test
    void subscriptionsAreCountedAndThenRejected() throws Exception {
        assertThat(subscribe(connectNacos(), "shared-", 2_000)).isEqualTo(2_000);
        long idleBytes = FullStores.liveBytes(node) - countedBytes();
        for (int i = 0; i < 5; i++) {
            assertThat(subscribe(connectNacos(), "shared-", 2_000)).isEqualTo(2_000);
        }
        assertThat(subscribe(connectNacos(), "own-", 2_000)).isEqualTo(2_000);
        assertThat(FullStores.liveBytes(node) - idleBytes).isLessThan(countedBytes() * 11 / 10);

        String longName = "n".repeat(200);
        int connections = 0;
        while (subscribe(connectNacos(), longName + connections + "-", 5_000) == 5_000) {
            assertThat(++connections).isLessThan(20);
        }
        assertThat(subscribe(connectNacos(), "few-", 10)).isEqualTo(10);
    }

    /// Each set of clusters is a query of its own, with its own cached list.
    @Test
    void theCacheOfNacosListsStaysWithinItsPool() throws Exception {
        NacosWireClient client = connectNacos();
        String register =
                "{'namespace':'public','serviceName':'wide','groupName':'DEFAULT_GROUP','type':'registerInstance','instance':{'ip':'127.0.0.1','port':1,'clusterName':'DEFAULT','metadata':{'note':'%s'}}}";
        assertThat(
                        client.call("InstanceRequest", register.formatted("x".repeat(7_000)))
                                .path("errorCode")
                                .asInt())
                .isZero();
        long idleBytes = FullStores.liveBytes(node);

        String query =
                "{'namespace':'public','serviceName':'wide','groupName':'DEFAULT_GROUP','cluster':'DEFAULT,c%d'}";
        for (int i = 0; i < 10_000; i++) {
            assertThat(client.call("ServiceQueryRequest", query.formatted(i)).toString())
                    .contains("x".repeat(7_000));
        }

        assertThat(FullStores.liveBytes(node) - idleBytes).isLessThan(40 << 20);
    }

    @Test
    void seataResourcesAreCountedAndThenRejected() throws Exception {
        assertThat(registerResources(0)).isTrue();
        long idleBytes = FullStores.liveBytes(node) - countedBytes();

        for (int client = 1; registerResources(client); client++) {
            assertThat(client).isLessThan(100);
        }

        assertThat(node.process().log()).contains("no memory for more of the client's resources");
        Conditions.await("the finding", TIMEOUT, () -> FullStores.hasProblem(node, "buffers-full"));
        assertThat(FullStores.liveBytes(node) - idleBytes).isLessThan(countedBytes() * 11 / 10);
    }

    /// Registers 10,000 resources on a new connection, and returns whether the node responds.
    private boolean registerResources(int client) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream fields = new DataOutputStream(body);
        // A RegisterRMRequest: the version, application, transaction group and extra data.
        fields.writeShort(103);
        for (String field : List.of("2.0.0", "shop", "default_tx_group", "")) {
            fields.writeUTF(field);
        }
        String resources =
                IntStream.range(0, 10_000)
                        .mapToObj(
                                i ->
                                        "jdbc:mysql://db-%d.example/%s%d"
                                                .formatted(client, "s".repeat(200), i))
                        .collect(Collectors.joining(","));
        fields.writeInt(resources.length());
        fields.writeBytes(resources);

        Socket socket = connect("seata");
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(16 + body.size())
                                .put(HexFormat.of().parseHex("dada01"))
                                .putInt(16 + body.size())
                                .put(HexFormat.of().parseHex("001000010000000001"))
                                .put(body.toByteArray())
                                .array());
        return socket.getInputStream().read() >= 0;
    }

    private long countedBytes() throws Exception {
        return FullStores.bytes(node, "buffers.usedBytes");
    }

    private NacosWireClient connectNacos() throws InterruptedException {
        NacosWireClient client = new NacosWireClient(node.nacosAddress(), "").setUp();
        clients.add(client);
        return client;
    }

    /// Returns the number of subscriptions before the first rejection.
    private static int subscribe(NacosWireClient client, String prefix, int services)
            throws Exception {
        String request =
                "{'namespace':'public','serviceName':'%s','groupName':'DEFAULT_GROUP','subscribe':true}";
        for (int i = 0; i < services; i++) {
            var response = client.call("SubscribeServiceRequest", request.formatted(prefix + i));
            if (response.path("errorCode").asInt() != 0) {
                assertThat(response.toString()).contains("registry-subscriptions");
                return i;
            }
        }
        return services;
    }

    @Test
    void kafkaConsumersContinueWithoutASessionWhenThereIsNoMemory() throws Exception {
        FetchRequestData.FetchTopic topic = new FetchRequestData.FetchTopic().setTopic("absent");
        for (int i = 0; i < 2_000; i++) {
            topic.partitions().add(new FetchRequestData.FetchPartition().setPartition(i));
        }
        FetchRequestData request =
                new FetchRequestData().setSessionEpoch(0).setTopics(List.of(topic));
        assertThat(fetch(request).sessionId()).isPositive();
        long idleBytes = FullStores.liveBytes(node) - countedBytes();

        FetchResponseData response = fetch(request);
        for (int sessions = 0; response.sessionId() != 0; sessions++) {
            assertThat(sessions).isLessThan(100);
            response = fetch(request);
        }

        assertThat(response.errorCode()).isZero();
        assertThat(response.responses().getFirst().partitions()).hasSize(2_000);
        assertThat(FullStores.liveBytes(node) - idleBytes).isLessThan(countedBytes() * 11 / 10);
    }

    /// Sends the request on a new connection, which stays open.
    private FetchResponseData fetch(FetchRequestData data) throws IOException {
        Socket socket = new Socket(node.address(), node.kafkaPort());
        clients.add(socket);
        socket.setSoTimeout(StoreClient.TIMEOUT_MS);
        RequestHeader header = new RequestHeader(ApiKeys.FETCH, (short) 12, "test", 1);
        byte[] request =
                Utils.toArray(
                        new FetchRequest(data, header.apiVersion()).serializeWithHeader(header));
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(4 + request.length)
                                .putInt(request.length)
                                .put(request)
                                .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return (FetchResponseData)
                AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header)
                        .data();
    }

    private ZooKeeper connectZooKeeper() throws IOException {
        ZooKeeper client =
                new ZooKeeper(node.address() + ":" + node.zooKeeperPort(), 40_000, _ -> {});
        clients.add(client);
        return client;
    }

    private static String watchedPath(String prefix, int number) {
        return prefix + "announcements/realtime-task-host-%05d.example:8100".formatted(number);
    }

    /// Watches 10,000 paths, and returns the distinct results.
    private static Set<Code> watch(ZooKeeper client, String prefix) throws InterruptedException {
        Set<Code> results = ConcurrentHashMap.newKeySet();
        CountDownLatch done = new CountDownLatch(10_000);
        for (int i = 0; i < 10_000; i++) {
            client.exists(
                    watchedPath(prefix, i),
                    true,
                    (code, _, _, _) -> {
                        results.add(Code.get(code));
                        done.countDown();
                    },
                    null);
        }
        assertThat(done.await(2, TimeUnit.MINUTES)).isTrue();
        return results;
    }

    /// The scripts are so much work that they cause a snapshot.
    @Test
    void scriptsRewriteTheKeysOfAFullHeap() throws Exception {
        int keys = stores.fill(StoreKind.KEYS, node);
        stores.fill(StoreKind.ZNODES, node);
        String script =
                "#!lua flags=allow-oom\nfor i = ARGV[1], ARGV[1] + 299 do redis.call('set', 'large-' .. i, string.rep('y', 49000) .. i) end return 1";
        try (Jedis redis = new Jedis(node.address(), node.port("redis"), StoreClient.TIMEOUT_MS)) {
            for (int round = 0; !node.process().log().contains("restarting a snapshot"); round++) {
                assertThat(round).as("rounds without a snapshot").isLessThan(150);
                Pipeline pipeline = redis.pipelined();
                for (int i = 0; i < 8; i++) {
                    pipeline.eval(script, 0, Integer.toString(i % 4 * (keys - 310) / 3));
                }
                assertThat(pipeline.syncAndReturnAll()).containsOnly(1L);
            }
        }
    }
}
