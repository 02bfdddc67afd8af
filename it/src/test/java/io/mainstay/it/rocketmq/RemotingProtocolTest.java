package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.sendFields;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.Delivery;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.compression.CompressionType;
import org.apache.rocketmq.common.compression.CompressorFactory;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageDecoder;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.LanguageCode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Tests the remoting port's limits and encodings, and the records that it shares with other protocols.
@Timeout(180)
class RemotingProtocolTest {
    private static final int VIP_PORT = ReservedPorts.reserve();

    private static EmbeddedNode node;

    @AutoClose private RemotingWireClient wire;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        TestCertificate certificate = TestCertificate.create(home.resolve("tls"), "EC");
        node =
                EmbeddedNode.start(
                        home,
                        "tls.certificate=" + certificate.certificate(),
                        "tls.key=" + certificate.key(),
                        "tls.allow-plaintext=true",
                        "rocketmq-vip.port=" + VIP_PORT,
                        "rocketmq.transaction-check-interval-ms=100",
                        "rocketmq.transaction-timeout-ms=100");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void connect() throws IOException {
        wire = new RemotingWireClient(node.rocketMqAddress());
    }

    private static String get(String path) throws Exception {
        return TestHttp.get(node.httpUrl().replace("https:", "http:") + path).body();
    }

    private static Map<String, Object> kafka(String key, String value) {
        return Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + node.kafkaPort(),
                "compression.type",
                "gzip",
                key,
                value);
    }

    @Test
    void timersAreDeliveredOrRecalledOverTls() throws Exception {
        try (StockClients clients = new StockClients(node.rocketMqAddress(), "timers")) {
            DefaultMQProducer producer = new DefaultMQProducer("timers");
            producer.setUseTLS(true);
            clients.start(producer);
            Message distant = clients.message("next year");
            distant.setDelayTimeSec(Duration.ofDays(365).toSeconds());
            SendResult sent = producer.send(distant);
            Message soon = clients.message("soon");
            soon.setDeliverTimeMs(System.currentTimeMillis() + 300);
            StockClients.sendByKey(producer, soon, 0);

            assertThat(producer.recallMessage("timers", sent.getRecallHandle()))
                    .isEqualTo(sent.getMsgId());
            assertThatThrownBy(() -> producer.recallMessage("timers", sent.getRecallHandle()))
                    .isInstanceOf(MQBrokerException.class);
            assertThat(wire.poll("timers", 0).getFirst().getStoreTimestamp())
                    .isGreaterThanOrEqualTo(soon.getDeliverTimeMs());
        }
    }

    @Test
    void halfMessageThatIsResentToAnotherQueueIsDeliveredOnce() throws Exception {
        // The unique key selects queue 0.
        String fields = sendFields("resent", "TRAN_MSG:true,UNIQ_KEY:h");
        int queue = 0;
        for (String body : List.of("same", "same", "changed")) {
            long id =
                    RemotingWireClient.idOf(
                            wire.call(310, fields + "&e=" + ++queue + "&g=" + queue, body));
            assertThat(wire.call(37, "commitOrRollback=8&msgId=h&commitLogOffset=" + id).getCode())
                    .isZero();
        }
        assertThat(wire.poll("resent", 1)).map(StockClients::body).containsExactly("changed");
    }

    @Test
    void halfMessageOfAGoClientKeepsItsQueue() throws Exception {
        var request =
                wire.request(
                        310,
                        sendFields("selected", "TRAN_MSG:true,UNIQ_KEY:h") + "&e=3",
                        new byte[1]);
        request.setLanguage(LanguageCode.GO);
        wire.write(request);
        assertThat(wire.nextResponse().getExtFields()).containsEntry("queueId", "3");
    }

    @ParameterizedTest
    @CsvSource({"uncounted, 2", "counted, 3"})
    void lastFailureIsDeadLetteredOnAConnectionWithoutLocks(String group, int retries)
            throws Exception {
        String topic = "%RETRY%" + group;
        assertThat(
                        wire.call(310, sendFields(topic, "DELAY:4") + "&l=2&j=2", "second failure")
                                .getCode())
                .isZero();
        wire.call(310, sendFields(topic, "DELAY:5") + "&l=2&j=" + retries, "third failure");

        assertThat(wire.poll("%DLQ%" + group, 0))
                .map(StockClients::body)
                .containsExactly("third failure");
    }

    @Test
    void groupKeepsItsOffsetsBesideKafkaMembersOfOtherTopics() throws Exception {
        for (String protocol : List.of("classic", "consumer")) {
            String group = "namesake-" + protocol;
            wire.send("namesake-clicks", "", "click");
            wire.send("namesake-payments", "", "payment");
            Map<String, Object> settings = new HashMap<>(kafka("group.id", group));
            settings.putAll(Map.of("group.protocol", protocol, "auto.offset.reset", "earliest"));
            try (var member =
                    new KafkaConsumer<>(
                            settings, new StringDeserializer(), new StringDeserializer())) {
                member.subscribe(List.of("namesake-clicks"));
                assertThat(member.poll(StockClients.TIMEOUT)).isNotEmpty();
                String queue = "queueId=0&consumerGroup=" + group + "&topic=namesake-";

                wire.succeed(15, queue + "payments&commitOffset=1");
                assertThat(wire.call(14, queue + "payments").getExtFields())
                        .containsEntry("offset", "1");
                assertThat(wire.call(15, queue + "clicks&commitOffset=1").getCode()).isNotZero();
                assertThat(wire.call(11, queueFields(group, "namesake-clicks")).getRemark())
                        .contains("Kafka");
                member.commitSync();
            }
        }
    }

    @Test
    void pullsFailInAGroupWhoseOffsetsAShareGroupBlocks() throws Exception {
        wire.send("shared-jobs", "", "job");
        try (var member =
                new KafkaShareConsumer<>(
                        kafka("group.id", "workers"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            member.subscribe(List.of("shared-jobs"));
            Conditions.await(
                    "the share group",
                    StockClients.TIMEOUT,
                    () -> {
                        member.poll(Duration.ofMillis(200));
                        return isShareGroup("workers");
                    });
        }
        assertThat(
                        wire.call(
                                        15,
                                        "queueId=0&consumerGroup=workers&topic=shared-jobs&commitOffset=1")
                                .getCode())
                .isNotZero();
        assertThat(wire.call(11, queueFields("workers", "shared-jobs")).getRemark())
                .contains("Kafka");
    }

    private boolean isShareGroup(String group) throws Exception {
        try (Admin admin = Admin.create(kafka("client.id", "lister"))) {
            return admin.listGroups().all().get().stream()
                    .anyMatch(each -> each.groupId().equals(group));
        }
    }

    @Test
    void kafkaReadsMessagesAndRocketMqReadsCommittedRecords() throws Exception {
        wire.send("shop%orders", "TAGS:paid,KEYS:o1", "from rocketmq");
        try (var producer =
                        new KafkaProducer<>(
                                kafka("transactional.id", "t"),
                                new StringSerializer(),
                                new StringSerializer());
                var consumer =
                        new KafkaConsumer<>(
                                kafka("auto.offset.reset", "earliest"),
                                new StringDeserializer(),
                                new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition("shop.orders", 0)));
            var record = consumer.poll(StockClients.TIMEOUT).iterator().next();
            assertThat(List.of(record.key(), record.value()))
                    .containsExactly("o1", "from rocketmq");
            assertThat(record.headers().lastHeader("TAGS").value())
                    .asString(UTF_8)
                    .isEqualTo("paid");

            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("shop.orders", 0, "o2", "aborted")).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(
                    new ProducerRecord<>(
                            "shop.orders",
                            0,
                            "o3",
                            "from kafka",
                            List.of(new RecordHeader("TAGS", "sent".getBytes(UTF_8)))));
            producer.commitTransaction();
        }

        MessageExt got = wire.poll("shop%orders", 1).getFirst();

        assertThat(List.of(StockClients.body(got), got.getKeys(), got.getTags()))
                .containsExactly("from kafka", "o3", "sent");
        assertThat(
                        wire.call(
                                        36,
                                        "group=g&delayLevel=-1&offset="
                                                + got.getCommitLogOffset()
                                                + "&originMsgId="
                                                + got.getMsgId())
                                .getCode())
                .isZero();
        assertThat(wire.poll("%DLQ%g", 0).getFirst().getMsgId()).isEqualTo(got.getMsgId());
    }

    @Test
    void amqpStreamSharesTheTopic() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        try (var connection = factory.newConnection()) {
            var channel = connection.createChannel();
            channel.queueDeclare(
                    "events",
                    true,
                    false,
                    false,
                    Map.of("x-queue-type", "stream", "x-topic", "events"));
            wire.call(310, sendFields("events", "TAGS:a") + "&d=1", "from rocketmq");
            CompletableFuture<Delivery> first = new CompletableFuture<>();
            channel.basicQos(1);
            channel.basicConsume(
                    "events",
                    false,
                    Map.of("x-stream-offset", "first"),
                    (_, delivery) -> first.complete(delivery),
                    _ -> {});
            channel.basicPublish(
                    "",
                    "events",
                    new AMQP.BasicProperties.Builder().headers(Map.of("TAGS", "b")).build(),
                    "from amqp".getBytes(UTF_8));

            assertThat(first.get().getBody()).asString(UTF_8).isEqualTo("from rocketmq");
            assertThat(first.get().getProperties().getHeaders().get("TAGS")).hasToString("a");
            assertThat(wire.poll("events", 1).getFirst().getTags()).isEqualTo("b");
        }
    }

    @ParameterizedTest
    @EnumSource(CompressionType.class)
    void bodiesAreDecompressedUpToTheLimit(CompressionType type) throws Exception {
        String fields = sendFields(type.name(), "") + "&f=" + (type.getCompressionFlag() | 1);
        var compressor = CompressorFactory.getCompressor(type);
        wire.binary();

        assertThat(
                        wire.call(310, fields, compressor.compress(new byte[(4 << 20) + 1], 5))
                                .getCode())
                .isEqualTo(13);
        assertThat(wire.call(310, fields, "not compressed").getCode()).isEqualTo(13);
        assertThat(wire.call(310, fields, compressor.compress(new byte[5_000], 5)).getCode())
                .isZero();
        assertThat(wire.poll(type.name(), 0).getFirst().getBody()).isEqualTo(new byte[5_000]);
    }

    @Test
    void floodOfOneWaySendsIsStoredInOrderEvenIfTheClientCloses() throws Exception {
        int count = 10_000;
        try (RemotingWireClient flood = new RemotingWireClient(node.rocketMqAddress())) {
            for (int i = 0; i < count; i++) {
                var request =
                        flood.request(310, sendFields("flood", "") + "&h=" + i, new byte[2_000]);
                request.markOnewayRPC();
                flood.write(request);
            }
        }

        for (int next = 0; next < count; ) {
            for (MessageExt message : wire.poll("flood", next)) {
                assertThat(message.getFlag()).isEqualTo(next++);
            }
        }
    }

    @Test
    void pullReturnsAtMost32Messages() throws Exception {
        for (int i = 0; i < 33; i++) {
            wire.send("capped", "", "a");
        }

        assertThat(
                        RemotingWireClient.messages(
                                wire.call(11, queueFields("g", "capped") + "&maxMsgNums=50")))
                .hasSize(32);
    }

    @Test
    void pollsOfAClientThatDoesNotReadLoadFewMessages() throws Exception {
        wire.send("unread", "", "first");
        double before = metric("mainstay_rocketmq_messages_delivered_total");
        try (RemotingWireClient slow = new RemotingWireClient(node.rocketMqAddress())) {
            for (int i = 0; i < 500; i++) {
                slow.write(
                        slow.request(
                                11,
                                queueFields("slow", "unread") + "&sysFlag=6&queueOffset=1",
                                null));
            }
            StockClients.await().until(() -> metric("mainstay_rocketmq_polls_waiting") == 500);
            wire.call(310, sendFields("unread", ""), new byte[1 << 20]);

            assertThat(wire.poll("unread", 1)).hasSize(1);
            assertThat(slow.nextResponse().getCode()).isZero();
            assertThat(metric("mainstay_rocketmq_messages_delivered_total") - before)
                    .isBetween(2.0, 100.0);
        }
    }

    @Test
    void clientThatDoesNotReadGetsOneLargeMessageAtATime() throws Exception {
        wire.call(310, sendFields("stalled", ""), new byte[4 << 20]);
        double before = metric("mainstay_rocketmq_messages_delivered_total");
        try (RemotingWireClient slow = new RemotingWireClient(node.rocketMqAddress())) {
            var pulls = new ByteArrayOutputStream();
            for (int i = 0; i < 16; i++) {
                pulls.write(
                        slow.request(11, queueFields("slow", "stalled"), null).encode().array());
            }
            slow.write(pulls.toByteArray());
            slow.skipFrame();

            // The sockets' buffers may take a few more.
            assertThat(wire.poll("stalled", 0)).hasSize(1);
            assertThat(metric("mainstay_rocketmq_messages_delivered_total") - before).isLessThan(8);
            for (int i = 1; i < 16; i++) {
                assertThat(slow.skipFrame()).isGreaterThan(4 << 20);
            }
        }
    }

    private static double metric(String name) throws Exception {
        String line =
                get("/metrics")
                        .lines()
                        .filter(each -> each.startsWith(name))
                        .findFirst()
                        .orElseThrow();
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    @Test
    void failedOffsetQueryOfVersion4GetsNoResponse() throws Exception {
        assertThat(wire.call(14, queueFields("bad name", "any")).getCode()).isEqualTo(29);

        wire.write(wire.asVersion4().request(14, queueFields("bad name", "any"), null));

        assertThat(wire.call(9_999, "").getCode()).isEqualTo(3);
    }

    @Test
    void groupSettingStopsConsumption() throws Exception {
        wire.send("paused", "", "a");
        try (Admin admin = Admin.create(kafka("client.id", "admin"))) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "paused"),
                                    List.of(
                                            new AlterConfigOp(
                                                    new ConfigEntry(
                                                            "rocketmq.consume.enable", "false"),
                                                    AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }

        assertThat(wire.call(11, queueFields("paused", "paused")).getCode()).isEqualTo(16);
    }

    @Test
    void recreatedTopicHasNeitherOldOffsetsNorOldIds() throws Exception {
        long id = RemotingWireClient.idOf(wire.send("again", "", "old"));
        assertThat(wire.call(15, queueFields("g", "again") + "&commitOffset=1").getCode()).isZero();
        try (Admin admin = Admin.create(kafka("client.id", "admin"))) {
            admin.deleteTopics(List.of("again")).all().get();
        }
        wire.send("again", "", "new");

        assertThat(wire.call(14, queueFields("g", "again")).getExtFields())
                .containsEntry("offset", "0");
        assertThat(wire.call(36, "group=g&offset=" + id).getCode()).isEqualTo(1);
    }

    @Test
    void connectionIsListedWithItsClientId() throws Exception {
        wire.heartbeat("10.0.0.1@listed", "listed", "any");

        StockClients.await()
                .untilAsserted(
                        () ->
                                assertThat(get("/api/v1/traffic/connections"))
                                        .contains("10.0.0.1@listed", "rocketmq"));
    }

    @Test
    void oversizedFrameClosesTheConnection() throws Exception {
        wire.write(new byte[] {127, 0, 0, 0, 0, 0, 0, 0});

        assertThatThrownBy(wire::nextResponse).isInstanceOf(EOFException.class);
    }

    @Test
    void commitAfterTheRollbackOfACheckIsDeliveredOnce() throws Exception {
        String decision =
                "msgId=h&commitLogOffset="
                        + RemotingWireClient.idOf(
                                wire.send("late", "TRAN_MSG:true,UNIQ_KEY:h,PGROUP:late", "slow"));
        assertThat(
                        MessageDecoder.decode(ByteBuffer.wrap(wire.awaitRequest(39).getBody()))
                                .getProperties())
                .containsEntry("TRANSACTION_CHECK_TIMES", "1")
                .containsEntry("REAL_TOPIC", "late");
        assertThat(
                        wire.call(37, decision + "&commitOrRollback=12&fromTransactionCheck=true")
                                .getCode())
                .isZero();

        assertThat(wire.call(37, decision + "&commitOrRollback=8").getCode()).isZero();
        assertThat(wire.call(37, decision + "&commitOrRollback=8").getCode()).isZero();
        assertThat(wire.call(37, decision + "&commitOrRollback=8&msgId=other").getCode()).isOne();
        assertThat(wire.poll("late", 0)).map(StockClients::body).containsExactly("slow");
    }

    @Test
    void copyOfACommittedHalfMessageInAnotherQueueIsDeleted() throws Exception {
        String fields = sendFields("copied", "TRAN_MSG:true,UNIQ_KEY:h");
        long copy =
                RemotingWireClient.idOf(
                        wire.in(LanguageCode.GO).call(310, fields + "&e=1", "same"));
        long other = RemotingWireClient.idOf(wire.call(310, fields + "&e=1", "other"));
        wire.call(
                37,
                "commitOrRollback=8&msgId=h&commitLogOffset="
                        + RemotingWireClient.idOf(wire.call(310, fields + "&e=2", "same")));

        StockClients.await().until(() -> wire.call(33, "offset=" + copy).getCode() == 1);
        assertThat(wire.call(33, "offset=" + other).getCode()).isZero();
        assertThat(wire.call(37, "commitOrRollback=8&msgId=h&commitLogOffset=" + copy).getCode())
                .isZero();
    }

    @Test
    void forwardedTimerMessageIsNotDelayedAgain() throws Exception {
        wire.send("fired", "TIMER_DELAY_MS:1", "a");
        String properties =
                MessageDecoder.messageProperties2String(
                        wire.poll("fired", 0).getFirst().getProperties());

        assertThat(wire.send("fired", properties, "a").getExtFields())
                .containsEntry("queueOffset", "1")
                .containsEntry("TRACE_ON", "true");
    }

    @Test
    void groupCanTurnItsNotificationsOff() throws Exception {
        wire.call(200, "", "{'groupName':'quiet','notifyConsumerIdsChangedEnable':false}");
        wire.heartbeat("c", "quiet", "any");
        for (String group : List.of("notified", "notified-too")) {
            wire.heartbeat("c", group, "any");
            assertThat(wire.awaitRequest(40).getExtFields()).containsEntry("consumerGroup", group);
        }
    }

    @Test
    void cppConsumerGetsAResetAsJson() throws Exception {
        wire.send("cpp", "", "a");
        wire.in(LanguageCode.CPP).heartbeat("c", "cpp", "cpp");
        wire.in(LanguageCode.JAVA).call(222, "group=cpp&topic=cpp&queueId=0&offset=1");

        assertThat(RemotingWireClient.text(wire.awaitRequest(220)))
                .isEqualTo(
                        "{\"offsetTable\":[{\"brokerName\":\"mainstay\",\"offset\":1,\"queueId\":0,\"topic\":\"cpp\"}]}");
    }

    @ParameterizedTest
    @CsvSource({
        "kept, '', FIFO",
        "changed, +message.type=DELAY, DELAY",
        "removed, -message.type, NORMAL",
        "newer, +message.type=LITE, UNSPECIFIED"
    })
    void topicKeepsItsMessageType(String name, String attributes, String type) throws Exception {
        String topic = "readQueueNums=1&writeQueueNums=1&perm=6&topic=type-" + name;
        wire.succeed(17, topic + "&attributes=+message.type=FIFO");
        wire.succeed(17, topic + "&attributes=" + attributes);

        assertThat(RemotingWireClient.text(wire.call(351, topic)))
                .contains("\"attributes\":{\"message.type\":\"" + type + "\"}");
    }

    @Test
    void topicKeepsItsOrderFlag() throws Exception {
        String topic = "readQueueNums=1&writeQueueNums=1&perm=6&topic=order-flag";
        for (boolean order : List.of(true, false)) {
            wire.succeed(17, topic + "&order=" + order);
            assertThat(RemotingWireClient.text(wire.call(351, topic)))
                    .contains("\"order\":" + order);
        }
    }

    @Test
    void severalRetryQueuesStayAccepted() throws Exception {
        var response = wire.call(200, "", "{'groupName':'wide','retryQueueNums':2}");
        assertThat(response.getCode()).isZero();
    }

    @Test
    void monitoringToolsGetStatsAtTheVipPort() throws Exception {
        wire.send("watched", "", "12345");
        wire.heartbeat("c", "watchers", "watched");
        long storedMs = wire.poll("watched", 0).getFirst().getStoreTimestamp();
        try (var tool = new RemotingWireClient("127.0.0.1:" + VIP_PORT)) {
            for (String stats :
                    List.of(
                            "TOPIC_PUT_SIZE&statsKey=watched",
                            "GROUP_GET_SIZE&statsKey=watched@readers")) {
                assertThat(RemotingWireClient.text(tool.call(315, "statsName=" + stats)))
                        .contains("\"sum\":5");
            }
            assertThat(RemotingWireClient.text(tool.call(28, "")))
                    .contains(
                            "getTotalTps",
                            "msgPutTotalTodayNow",
                            "bootTimestamp",
                            "commitLogDirCapacity");
            assertThat(RemotingWireClient.text(tool.call(328, "")))
                    .contains("watchers")
                    .doesNotContain("reply:");
            assertThat(tool.call(32, "topic=watched&queueId=0").getExtFields())
                    .containsEntry("timestamp", "" + storedMs);
        }
    }
}
