package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.backup.BackupRestorer;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.FaultProxy;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/// Follows the guide "Undo a mistake" with logins on: stock clients write, a drill is restored beside
/// the cluster, and the commands bring back what was deleted.
@Tag("cluster-storage")
class UndoTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String PASSWORD = "a long password";
    private static final List<TopicPartition> PARTITIONS =
            List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));
    private static final int MESSAGES = 1_200;

    @TempDir Path directory;
    private EmbeddedNode production;
    private EmbeddedNode drill;
    private String token = "";

    @BeforeEach
    void start() {
        production = EmbeddedNode.start(directory.resolve("production"), "consul.enabled=true");
    }

    @AfterEach
    void stop() {
        production.close();
        if (drill != null) {
            drill.close();
        }
    }

    /// Makes `shop` the home of the user `shop`.
    private void requireLogins() throws Exception {
        String users = production.httpUrl() + "/api/v1/users/";
        TestHttp.call("PUT", users + "root", "{\"password\":\"" + PASSWORD + "\"}");
        String basic =
                "Basic " + Base64.getEncoder().encodeToString(("root:" + PASSWORD).getBytes(UTF_8));
        String created =
                TestHttp.call(
                                "PUT",
                                users + "root/tokens/undo",
                                "",
                                "application/json",
                                "Authorization",
                                basic)
                        .body();
        token = String.valueOf(CliJson.member(CliJson.parse(created), "token"));
        call("PUT", production.httpUrl() + "/api/v1/namespaces/shop", "{}");
        call(
                "PUT",
                users + "shop",
                "{\"password\":\"%s\",\"role\":\"SERVICE\",\"home\":\"shop\"}".formatted(PASSWORD));
        cli("permission create root --configure .* --write .* --read .*");
    }

    private void restoreDrill() throws Exception {
        Path backup = directory.resolve("production.backup");
        cli("backup " + backup);
        Path data = directory.resolve("drill/data");
        try (InputStream in = Files.newInputStream(backup)) {
            BackupRestorer.restoreInto(data, in, "backup", true);
        }
        drill = EmbeddedNode.start(data.getParent());
    }

    @Test
    void deletedTopicReturnsAndItsGroupsContinue() throws Exception {
        requireLogins();
        Map<String, List<String>> unread = new HashMap<>();
        try (Admin admin = Admin.create(kafka());
                var open = producer("open")) {
            admin.createTopics(
                            List.of(
                                    new NewTopic("orders", 2, (short) 1)
                                            .configs(
                                                    Map.of(
                                                            "retention.ms",
                                                            "86400000",
                                                            "message.timestamp.type",
                                                            "LogAppendTime"))))
                    .all()
                    .get();
            produceWithGaps();
            admin.deleteRecords(Map.of(PARTITIONS.getFirst(), RecordsToDelete.beforeOffset(10)))
                    .all()
                    .get();
            // Before the start, in a committed transaction, in an aborted one, and at the end.
            for (long offset : List.of(3L, 50L, 250L, 1_005L)) {
                OffsetAndMetadata committed = new OffsetAndMetadata(offset);
                admin.alterConsumerGroupOffsets(
                                "g" + offset,
                                Map.of(PARTITIONS.get(0), committed, PARTITIONS.get(1), committed))
                        .all()
                        .get();
                unread.put("g" + offset, consume("g" + offset));
            }
            unread.put("new", consume("new"));
            open.initTransactions();
            open.beginTransaction();
            open.send(record(0, -1)).get();
            restoreDrill();
            open.abortTransaction();
        }
        String settings = settingsOf("orders");
        cli("topic delete orders --yes --namespace shop");
        String copy = "topic copy orders --namespace shop --source " + drill.httpUrl();

        interrupt(
                copy,
                () ->
                        run(production.httpUrl(), "topic consume orders --namespace shop -n 1")
                                .out()
                                .contains("key"));
        Object result = CliJson.parse(cli(copy + " -o json"));

        assertThat(CliJson.number(result, "present")).isPositive();
        assertThat(CliJson.number(result, "copied")).isPositive();
        assertThat(CliJson.number(result, "copied") + CliJson.number(result, "present"))
                .isEqualTo(unread.get("new").size())
                .isEqualTo(1_190);
        assertThat(CliJson.number(result, "groups")).isEqualTo(4);
        unread.forEach((group, records) -> assertThat(consume(group)).as(group).isEqualTo(records));
        assertThat(settingsOf("orders")).isEqualTo(settings);

        cli("topic produce orders newer --namespace shop");
        assertThat(cli(copy)).contains("copied 0 records", "1190 copied before");
        cli("topic delete orders --yes --namespace shop");
        cli("topic create orders --partitions 2 --namespace shop");
        cli("topic produce orders newer --namespace shop");
        assertThat(run(production.httpUrl(), copy).exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(consume("new")).hasSize(1);
        assertThat(cli(copy + " --as orders.old")).contains("copied 1190 records");
        assertThat(
                        cli(
                                "topic copy orders --as orders.new --namespace shop --source "
                                        + production.httpUrl()))
                .contains("copied 1 record ");
    }

    @LongTest
    @Test
    void sizeLimitDeletesNothingFromALargerCopy() throws Exception {
        cli(
                "topic create orders --partitions 2 --set cleanup.policy=compact,delete --set retention.bytes=50000 --set compression.type=producer");
        Map<String, Object> settings = kafka();
        settings.putAll(Map.of("compression.type", "gzip", "linger.ms", 1_000));
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < 100; i++) {
                var _ =
                        producer.send(
                                new ProducerRecord<>("orders", 0, bytes(i, 4), new byte[5_000]));
            }
        }
        restoreDrill();
        cli("topic delete orders --yes");
        assertThat(run(production.httpUrl(), "topic copy orders --source " + drill.httpUrl()).err())
                .contains("retention.bytes=50000");
        assertThat(cli("topic show orders -o json"))
                .contains("compact,delete")
                .doesNotContain("50000");
        assertThat(consume("new")).hasSize(100);
    }

    @LongTest
    @Test
    void redisKeysReturnToASplitNamespace() throws Exception {
        try (Jedis redis = new Jedis(production.address(), production.redisPort())) {
            List<String> keys = List.of("a", "b", "{c}d", "e{");
            keys.forEach(key -> redis.set(key, "old"));
            cli("redis split 2");
            restoreDrill();
            keys.forEach(redis::del);
            assertThat(
                            run(
                                            production.httpUrl(),
                                            "redis import --skip-existing --namespace shop 127.0.0.1:"
                                                    + drill.redisPort())
                                    .err())
                    .contains("reads the namespace 'default', but the target is 'shop'");
            assertThat(cli("redis import --skip-existing 127.0.0.1:" + drill.redisPort()))
                    .contains("copied 4 keys");
            assertThat(keys).map(redis::get).containsOnly("old");
        }
    }

    /// Gives each partition five transactions of 200 records, of which the second and fourth are aborted.
    private void produceWithGaps() {
        try (var producer = producer("gaps")) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 5; transaction++) {
                producer.beginTransaction();
                for (int i = 0; i < 400; i++) {
                    var _ = producer.send(record(i % 2, 400 * transaction + i));
                }
                producer.flush();
                if (transaction % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
    }

    private static ProducerRecord<byte[], byte[]> record(int partition, int number) {
        var record =
                new ProducerRecord<>(
                        "orders",
                        partition,
                        number % 7 == 0 ? null : ("key" + number).getBytes(UTF_8),
                        number % 11 == 0 ? null : bytes(number, 100));
        record.headers().add("h", bytes(number, 3)).add("h", null);
        return record;
    }

    private static byte[] bytes(int seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return bytes;
    }

    private String settingsOf(String topic) {
        return String.valueOf(
                CliJson.member(
                        CliJson.parse(cli("topic show " + topic + " --namespace shop -o json")),
                        "changed"));
    }

    /// Returns what the group would read next, by partition, and commits nothing.
    private List<String> consume(String group) {
        Map<String, Object> settings = kafka();
        settings.putAll(
                Map.of(
                        "group.id",
                        group,
                        "enable.auto.commit",
                        false,
                        "auto.offset.reset",
                        "earliest",
                        "isolation.level",
                        "read_committed",
                        "fetch.max.wait.ms",
                        20));
        List<String> records = new ArrayList<>();
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            for (TopicPartition partition : PARTITIONS) {
                consumer.assign(List.of(partition));
                long end = consumer.endOffsets(List.of(partition)).get(partition);
                Conditions.await(
                        "the end of " + partition,
                        TIMEOUT,
                        () -> {
                            for (var record : consumer.poll(Duration.ofMillis(20))) {
                                records.add(
                                        List.of(
                                                        partition,
                                                        record.timestamp(),
                                                        Arrays.toString(record.key()),
                                                        Arrays.toString(record.value()),
                                                        record.headers())
                                                .toString());
                            }
                            return consumer.position(partition) >= end;
                        });
            }
        }
        return records;
    }

    private Map<String, Object> kafka() {
        Map<String, Object> settings = new HashMap<>(TieredData.kafka(production));
        if (!token.isEmpty()) {
            settings.put("security.protocol", "SASL_PLAINTEXT");
            settings.put("sasl.mechanism", "PLAIN");
            settings.put(
                    "sasl.jaas.config",
                    "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"shop\" password=\"%s\";"
                            .formatted(PASSWORD));
        }
        return settings;
    }

    private KafkaProducer<byte[], byte[]> producer(String transactionalId) {
        Map<String, Object> settings = kafka();
        settings.put("transactional.id", transactionalId);
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @Test
    void deletedAndPurgedQueuesReturnInOrder() throws Exception {
        requireLogins();
        try (Connection connection = amqp()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            Map<String, Object> arguments = Map.of("x-max-priority", 5, "x-max-length", 5_000);
            channel.exchangeDeclare("sales", "topic", true, true, null);
            channel.queueDeclare("orders", true, false, false, arguments);
            channel.queueBind("orders", "sales", "order.*");
            channel.queueDeclare(
                    "small",
                    true,
                    false,
                    false,
                    Map.of("x-queue-type", "quorum", "x-max-length", 3));
            channel.queueDeclare("events", true, false, false, Map.of("x-queue-type", "stream"));
            channel.queueDeclare("empty", true, false, false, null);
            channel.queueBind("events", "sales", "#");
            for (int i = 0; i < MESSAGES; i++) {
                channel.basicPublish("sales", "order.new", properties(i), body(i));
            }
            for (String text : List.of("a", "b", "c")) {
                channel.basicPublish("", "small", properties(0), text.getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
            assertThat(channel.basicGet("small", false)).as("unacked in the backup").isNotNull();
            restoreDrill();
            channel.basicRecover(true);
            List.of("orders", "events", "empty")
                    .forEach(queue -> cli("queue delete " + queue + " --yes"));
            channel.queuePurge("small");
            String source = " --source " + drill.httpUrl();

            interrupt(
                    "queue copy orders" + source,
                    () -> run(production.httpUrl(), "peek orders").out().contains("order.new"));
            Object result = CliJson.parse(cli("queue copy orders -o json" + source));

            assertThat(CliJson.number(result, "present")).isPositive();
            assertThat(CliJson.number(result, "copied"))
                    .isEqualTo(MESSAGES - CliJson.number(result, "present"))
                    .isPositive();
            assertThat(cli("queue copy orders" + source))
                    .contains("copied 0 messages and 0 bindings", MESSAGES + " copied before");
            assertThat(
                            channel.queueDeclare("orders", true, false, false, arguments)
                                    .getMessageCount())
                    .isEqualTo(MESSAGES);
            for (int priority = 1; priority >= 0; priority--) {
                for (int i = priority; i < MESSAGES; i += 2) {
                    GetResponse message = channel.basicGet("orders", true);
                    assertThat(message.getProps().toString()).isEqualTo(properties(i).toString());
                    assertThat(message.getBody()).isEqualTo(body(i));
                    assertThat(message.getEnvelope().getExchange()).isEqualTo("sales");
                }
            }
            channel.basicPublish("sales", "order.newer", null, new byte[0]);
            assertThat(channel.basicGet("orders", true)).isNotNull();

            assertThat(cli("queue copy empty" + source)).contains("copied 0 messages");
            assertThat(cli("queue copy events" + source))
                    .contains("copied " + MESSAGES + " messages and 1 binding");
            assertStream(connection.createChannel());
            assertNewerMessageIsNotDisplaced(channel, "queue copy small" + source);
        }
        assertThat(
                        run(
                                        production.httpUrl(),
                                        "queue copy orders --source " + production.httpUrl())
                                .exitCode())
                .isEqualTo(ExitCode.USAGE);
        assertThat(
                        TestHttp.call(
                                        "POST",
                                        production.httpUrl()
                                                + "/api/v1/messaging/queues/orders/import?publisher=p",
                                        "no exported frames",
                                        "application/json",
                                        "Authorization",
                                        "Bearer " + token)
                                .status())
                .isEqualTo(400);
    }

    private static void assertStream(Channel channel) throws Exception {
        BlockingQueue<byte[]> bodies = new LinkedBlockingQueue<>();
        channel.basicQos(MESSAGES);
        channel.basicConsume(
                "events",
                false,
                Map.of("x-stream-offset", "first"),
                (_, delivery) -> bodies.add(delivery.getBody()),
                _ -> {});
        for (int i = 0; i < MESSAGES; i++) {
            assertThat(bodies.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(body(i));
        }
    }

    private void assertNewerMessageIsNotDisplaced(Channel channel, String copy) throws Exception {
        channel.basicPublish("", "small", null, "newer".getBytes(UTF_8));
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        assertThat(run(production.httpUrl(), copy).exitCode()).isEqualTo(ExitCode.CONFLICT);
        assertThat(channel.basicGet("small", true).getBody()).asString(UTF_8).isEqualTo("newer");
        assertThat(cli(copy)).contains("copied 1 message ", "2 copied before");
        for (String text : List.of("a", "b", "c")) {
            assertThat(channel.basicGet("small", true).getBody()).asString(UTF_8).isEqualTo(text);
        }
    }

    /// One is larger than a log entry.
    private static byte[] body(int number) {
        return bytes(number, number == MESSAGES - 2 ? 3 << 20 : 100);
    }

    private static AMQP.BasicProperties properties(int number) {
        return new AMQP.BasicProperties.Builder()
                .deliveryMode(2)
                .priority(number % 2)
                .messageId("m" + number)
                .timestamp(new Date(1_000_000))
                .userId("root")
                .appId("shop")
                .expiration("3600000")
                .headers(Map.of("price", 1.5f))
                .build();
    }

    private Connection amqp() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(production.address());
        factory.setPort(production.amqpPort());
        if (!token.isEmpty()) {
            factory.setUsername("root");
            factory.setPassword(PASSWORD);
        }
        return factory.newConnection();
    }

    @Test
    void missingKeysZnodesAndDocumentsReturnBesideNewerOnes() throws Exception {
        requireLogins();
        String consul = production.addresses().get("consul") + "/v1/kv/";
        try (Jedis redis = new Jedis(production.address(), production.redisPort());
                ZooKeeper zooKeeper =
                        new ZooKeeper("127.0.0.1:" + production.zooKeeperPort(), 30_000, _ -> {})) {
            redis.auth("shop", PASSWORD);
            redis.psetex("session", 3_600_000, "old");
            redis.set("changed", "old");
            redis.rpush("{list}", "a", "b");
            redis.xadd("stream", new StreamEntryID(1, 1), Map.of("a", "b"));
            redis.xgroupCreate("stream", "readers", new StreamEntryID(0, 0), false);
            zooKeeper.addAuthInfo("digest", ("shop:" + PASSWORD).getBytes(UTF_8));
            for (String path : List.of("/app", "/app/changed", "/app/lost")) {
                zooKeeper.create(
                        path, bytes(1, 9), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            }
            call("PUT", consul + "config/lost?flags=42", "x".repeat(500));
            cli("kv create --store etcd --namespace shop /a/changed old");
            call(
                    "PUT",
                    production.httpUrl() + "/api/v1/kv/keys/%2Fa%2F%5Cxff?namespace=shop",
                    "{\"value\":\"/wA=\",\"encoding\":\"base64\"}");
            Path file = Files.writeString(directory.resolve("document"), "old");
            cli("document create lost.txt --namespace shop --file " + file);
            cli("document create changed.txt --namespace shop --file " + file);
            var acl = zooKeeper.getACL("/app/lost", null);
            restoreDrill();
            redis.flushAll();
            redis.set("changed", "newer");
            zooKeeper.delete("/app/lost", -1);
            zooKeeper.setData("/app/changed", "newer".getBytes(UTF_8), -1);
            call("DELETE", consul + "config/lost", "");
            cli("kv delete --store etcd --namespace shop /a/\\xff");
            cli("kv update --store etcd --namespace shop /a/changed newer");
            cli("document delete lost.txt --yes --namespace shop");
            cli(
                    "document update changed.txt -y --namespace shop --file "
                            + Files.writeString(file, "newer"));
            String source = " --source " + drill.httpUrl();

            var imported =
                    new CliRunner(directory)
                            .run(
                                    Map.of(
                                            "MAINSTAY_SERVER",
                                            production.httpUrl(),
                                            "MAINSTAY_TOKEN",
                                            token,
                                            "REDISCLI_AUTH",
                                            PASSWORD),
                                    ("redis import --skip-existing --redis-user shop --namespace shop 127.0.0.1:"
                                                    + drill.redisPort())
                                            .split(" "));
            assertThat(imported.out())
                    .as(imported.err())
                    .contains("copied 3 keys; kept 1 existing");
            assertThat(redis.keys("*")).containsOnly("session", "changed", "{list}", "stream");
            assertThat(redis.get("changed")).isEqualTo("newer");
            assertThat(redis.pttl("session")).isBetween(1L, 3_600_000L);
            assertThat(redis.lrange("{list}", 0, -1)).containsExactly("a", "b");
            assertThat(redis.xinfoGroups("stream")).hasSize(1);

            assertThat(cli("znode copy / --namespace shop" + source))
                    .contains("copied 1 znode; kept 2 existing");
            assertThat(zooKeeper.getData("/app/lost", false, null)).isEqualTo(bytes(1, 9));
            assertThat(zooKeeper.getACL("/app/lost", null)).isEqualTo(acl);
            assertThat(zooKeeper.getData("/app/changed", false, null))
                    .asString(UTF_8)
                    .isEqualTo("newer");

            assertThat(cli("kv copy --store etcd --namespace shop" + source))
                    .contains("copied 1 key; kept 1 existing");
            assertThat(cli("kv list --store etcd --namespace shop -o json"))
                    .contains("newer", "/wA=");
            assertThat(cli("kv copy --store consul" + source)).contains("copied 1 key; kept 0");
            assertThat(cli("kv copy --store consul" + source)).contains("copied 0 keys; kept 1");
            assertThat(call("GET", consul + "config/lost", "")).containsPattern("\"Flags\": ?42");
            assertThat(call("GET", consul + "config/lost?raw", "")).hasSize(500);
        }
        Path archive = directory.resolve("shop.zip");
        assertThat(
                        run(drill.httpUrl(), "document export " + archive + " --namespace shop")
                                .exitCode())
                .isZero();
        cli("document import " + archive + " --namespace shop --on-conflict skip");
        assertThat(cli("document show lost.txt --namespace shop -o json")).contains("old");
        assertThat(cli("document show changed.txt --namespace shop -o json")).contains("newer");
    }

    @LongTest
    @Test
    void rocketMqGroupContinuesInACopiedTopic() throws Exception {
        List<MessageExt> received = new CopyOnWriteArrayList<>();
        String id;
        try (StockClients clients = new StockClients(production.rocketMqAddress(), "sales")) {
            var producer = clients.producerWithTopic();
            var consumer = clients.push(received, each -> each.subscribe("sales", "*"));
            Conditions.await("the first message", TIMEOUT, () -> received.size() == 1);
            consumer.shutdown();
            id = producer.send(clients.tagged("paid", "second")).getMsgId();
        }
        restoreDrill();
        cli("topic delete sales --yes");
        assertThat(cli("topic copy sales --source " + drill.httpUrl()))
                .contains("copied 2 records and the offsets of 1 group");
        received.clear();
        try (StockClients clients = new StockClients(production.rocketMqAddress(), "sales")) {
            clients.push(received, each -> each.subscribe("sales", "*"));
            clients.producer().send(clients.message("third"));
            Conditions.await("two messages", TIMEOUT, () -> received.size() >= 2);
        }
        assertThat(received)
                .map(message -> new String(message.getBody(), UTF_8))
                .containsExactlyInAnyOrder("second", "third");
        assertThat(received)
                .filteredOn(message -> "paid".equals(message.getTags()))
                .map(MessageExt::getMsgId)
                .containsExactly(id);
    }

    @LongTest
    @Test
    void topicAndQueueMayExceedTheHeapOfTheCommand() throws Exception {
        int count = 100_000;
        try (var producer =
                        new KafkaProducer<>(
                                kafka(), new ByteArraySerializer(), new ByteArraySerializer());
                Connection connection = amqp()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            channel.queueDeclare("large", true, false, false, Map.of("x-queue-type", "quorum"));
            for (int i = 0; i < count; i++) {
                var _ = producer.send(new ProducerRecord<>("large", bytes(i, 4_000)));
                channel.basicPublish("", "large", null, bytes(i, 4_000));
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
        restoreDrill();
        for (String kind : List.of("topic", "queue")) {
            cli(kind + " delete large --yes");
            var result =
                    new CliRunner(directory)
                            .run(
                                    Map.of("MAINSTAY_SERVER", production.httpUrl()),
                                    kind,
                                    "copy",
                                    "large",
                                    "--source",
                                    drill.httpUrl());
            assertThat(result.out()).as(result.err()).contains("copied " + count + " ");
        }
        try (Connection connection = amqp()) {
            assertThat(connection.createChannel().messageCount("large")).isEqualTo(count);
        }
    }

    /// Runs a command over a slow link to production, which breaks once the command has made progress.
    private void interrupt(String command, Conditions.Condition hasProgress) {
        CompletableFuture<CliRunner.Result> result;
        try (FaultProxy link = FaultProxy.open(production.port("http"))) {
            link.bytesPerSecond(150_000);
            result =
                    CompletableFuture.supplyAsync(
                            () -> run("http://127.0.0.1:" + link.port(), command),
                            Thread::startVirtualThread);
            Conditions.await("progress", TIMEOUT, () -> result.isDone() || hasProgress.isMet());
        }
        assertThat(result.join().err()).contains("incomplete");
    }

    private String call(String method, String url, String body) throws Exception {
        var response =
                TestHttp.call(
                        method, url, body, "application/json", "Authorization", "Bearer " + token);
        assertThat(response.status()).as(response.body()).isLessThan(300);
        return response.body();
    }

    private CliRunner.Result run(String server, String command) {
        return new InProcessCli(Map.of("MAINSTAY_SERVER", server))
                .run((command + (token.isEmpty() ? "" : " --token " + token)).split(" "));
    }

    private String cli(String command) {
        CliRunner.Result result = run(production.httpUrl(), command);
        assertThat(result.exitCode()).as(command + ": " + result.err()).isZero();
        return result.out();
    }
}
