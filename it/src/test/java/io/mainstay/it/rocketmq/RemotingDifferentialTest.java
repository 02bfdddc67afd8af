package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.RemotingWireClient.idOf;
import static io.mainstay.it.rocketmq.RemotingWireClient.lockBody;
import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.sendFields;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.it.peer.ExpectedDifferences;
import io.mainstay.it.peer.JsonComparison;
import io.mainstay.it.rocketmq.stock.ConsumerScenarios;
import io.mainstay.it.rocketmq.stock.ProducerScenarios;
import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.RocketMqServerProcess;

import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Sends the same requests to a node and to RocketMQ 5.3.3, and compares the responses. Also runs the scenarios of [RemotingClientsTest] against RocketMQ.
@LongTest
class RemotingDifferentialTest {
    /// An id that encodes the server's address and a position in its store, and its clock.
    private static final Set<String> CHOSEN_VALUES =
            Set.of("msgId", "ORIGIN_MESSAGE_ID", "storeTimestamp");

    @AutoClose private static RocketMqServerProcess real;
    @AutoClose private static EmbeddedNode node;

    /// Runs against one server.
    private interface Script {
        void run(Recorder server) throws Exception;
    }

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        real =
                RocketMqServerProcess.start(
                        ExamplePaths.rocketMqPeer(),
                        home.resolve("real"),
                        "transactionCheckInterval=2000",
                        "brokerFastFailureEnable=false");
        node = EmbeddedNode.start(home.resolve("node"));
        // The name server may have no routes yet when the broker reports its start.
        try (RemotingWireClient nameServer = new RemotingWireClient(real.nameServerAddress())) {
            StockClients.await().until(() -> nameServer.call(105, "topic=TBW102").getCode() == 0);
        }
    }

    @TestFactory
    List<DynamicTest> scenariosPassAgainstRocketMq() {
        List<DynamicTest> tests = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(12)) {
            for (RocketMqClientVersion version : RocketMqClientVersion.values()) {
                tests.addAll(
                        version.start(ConsumerScenarios.class, real.nameServerAddress(), threads));
                tests.addAll(
                        version.start(ProducerScenarios.class, real.nameServerAddress(), threads));
            }
        }
        return tests;
    }

    @Test
    void randomSendsPullsAndCommits() throws Exception {
        compare(
                "random",
                server -> {
                    Random random = new Random(1);
                    List<String> filters =
                            List.of(
                                    "*",
                                    "t0",
                                    "t1 || t2",
                                    "none",
                                    "n > 6&expressionType=SQL92",
                                    "TAGS = 't1' OR n BETWEEN 2 AND 3&expressionType=SQL92");
                    for (int i = 0; i < 100; i++) {
                        server.call(
                                310,
                                sendFields(
                                                "random",
                                                "UNIQ_KEY:u%d,TAGS:t%d,n:%d"
                                                        .formatted(
                                                                i,
                                                                random.nextInt(3),
                                                                random.nextInt(10)))
                                        + "&h="
                                        + random.nextInt(),
                                "body " + i);
                    }
                    server.awaitEnd("random", 100);
                    for (int i = 0; i < 500; i++) {
                        String queue = queueFields("g" + random.nextInt(3), "random");
                        server.call(
                                11,
                                queue
                                        + "&queueOffset=%d&maxMsgNums=%d&subscription=%s"
                                                .formatted(
                                                        random.nextInt(101),
                                                        1 + random.nextInt(32),
                                                        filters.get(
                                                                random.nextInt(filters.size()))),
                                "");
                        server.call(
                                14 + random.nextInt(2),
                                queue + "&commitOffset=" + random.nextInt(100),
                                "");
                    }
                });
    }

    @Test
    void boundariesAndErrors() throws Exception {
        compare(
                "edges",
                server -> {
                    server.call(310, sendFields("edges", "UNIQ_KEY:a,empty:"), "a");
                    server.call(
                            10,
                            "producerGroup=p&topic=edges&defaultTopic=TBW102&defaultTopicQueueNums=4&queueId=0&sysFlag=0&bornTimestamp=5&flag=1&properties=UNIQ_KEY\1b",
                            "b");
                    server.awaitEnd("edges", 2);
                    server.call(310, sendFields("edges", "") + "&e=4", "no such queue");
                    server.call(310, sendFields("bad topic", ""), "a");

                    server.call(310, sendFields("edges", "TIMER_DELAY_MS:soon"), "a");
                    server.call(310, sendFields("edges", "large:" + "x".repeat(33_000)), "a");
                    server.call(310, sendFields("edges", ""), "x".repeat((4 << 20) + 1));
                    String queue = queueFields("edges", "edges");
                    for (String change :
                            List.of(
                                    "",
                                    "queueOffset=-1",
                                    "queueOffset=2",
                                    "queueId=1",
                                    "queueId=1&queueOffset=5",
                                    "queueId=4",
                                    "topic=missing")) {
                        server.call(11, queue + "&" + change, "");
                    }
                    for (String change :
                            List.of(
                                    "timestamp=0",
                                    "timestamp=9000000000000",
                                    "timestamp=0&boundaryType=UPPER",
                                    "timestamp=9000000000000&boundaryType=UPPER",
                                    "timestamp=0&queueId=1")) {
                        server.call(29, queue + "&" + change, "");
                    }
                    server.call(14, queue, "");
                    server.call(14, queue + "&setZeroIfNotFound=false", "");
                    server.call(15, queue + "&topic=missing", "");
                    server.call(31, queue, "");
                    server.call(
                            46,
                            "",
                            "{'subscriptionData':{'topic':'edges','expressionType':'SQL92','subString':'a >'}}");

                    server.call(9_999, "", "");
                });
    }

    @Test
    void documentedDifferences() throws Exception {
        Script script =
                server -> {
                    server.wire.send("differs", "", "a");
                    server.awaitEnd("differs", 1);
                    server.call(11, queueFields("g", "differs") + "&queueOffset=2", "");
                    server.call(
                            11,
                            queueFields("g", "differs") + "&subscription=a >&expressionType=SQL92",
                            "");
                    server.call(
                            325,
                            sendFields("DefaultCluster_REPLY_TOPIC", "REPLY_TO_CLIENT:nobody"),
                            "a");
                };

        assertThat(transcript(real.brokerAddress(), script))
                .zipSatisfy(
                        List.of("\"nextBeginOffset\":\"1\"", "\"code\":0,", "\"code\":1,"),
                        (step, part) -> assertThat(step.response().toString()).contains(part));
        assertThat(transcript(node.rocketMqAddress(), script))
                .zipSatisfy(
                        List.of("\"nextBeginOffset\":\"0\"", "\"code\":23,", "\"code\":14,"),
                        (step, part) -> assertThat(step.response().toString()).contains(part));
    }

    @Test
    void membersAndLocks() throws Exception {
        compare(
                "locks",
                server -> {
                    server.call(310, sendFields("locks", "UNIQ_KEY:a"), "a");
                    server.call(38, "consumerGroup=locks", "");
                    server.wire.heartbeat("c1", "locks", "locks");
                    server.call(38, "consumerGroup=locks", "");
                    Random random = new Random(2);
                    for (int i = 0; i < 50; i++) {
                        server.call(
                                41 + random.nextInt(2),
                                "",
                                lockBody(
                                        "c" + random.nextInt(3),
                                        "locks" + random.nextInt(2),
                                        "locks"));
                    }
                    server.call(35, "clientID=c1&consumerGroup=locks", "");
                    server.call(38, "consumerGroup=locks", "");
                });
    }

    @Test
    void heldMessagesRetriesAndDeadLetters() throws Exception {
        // RocketMQ discards a half message that was born days ago.
        String halfFields =
                sendFields("held", "UNIQ_KEY:h,TRAN_MSG:true,PGROUP:held")
                        + "&g="
                        + (System.currentTimeMillis() + 60_000);
        compare(
                "held",
                server -> {
                    RemotingCommand half = server.wire.call(310, halfFields, "half");
                    server.call(
                            37,
                            "producerGroup=held&commitOrRollback=8&msgId=h&commitLogOffset=%d&tranStateTableOffset=%s"
                                    .formatted(idOf(half), half.getExtFields().get("queueOffset")),
                            "");
                    server.wire.send("held", "UNIQ_KEY:d,DELAY:1,TAGS:t", "delayed");
                    long id = server.pullAll("held", 2).getLast().getCommitLogOffset();
                    server.call(
                            36,
                            "originTopic=held&group=held&delayLevel=1&maxReconsumeTimes=1&offset="
                                    + id,
                            "");
                    id = server.pullAll("%RETRY%held", 1).getLast().getCommitLogOffset();
                    server.call(
                            36,
                            "originTopic=held&group=held&delayLevel=1&maxReconsumeTimes=1&offset="
                                    + id,
                            "");
                    server.call(
                            310,
                            sendFields("%RETRY%held", "UNIQ_KEY:r,DELAY:3") + "&j=3&l=2",
                            "exhausted");
                    server.pullAll("%DLQ%held", 2);
                });
    }

    /// @param name the first word of the script's entries in the list of differences
    private static void compare(String name, Script script) throws Exception {
        List<Step> expected = transcript(real.brokerAddress(), script);
        List<Step> actual = transcript(node.rocketMqAddress(), script);
        ExpectedDifferences differences = ExpectedDifferences.load("rocketmq-remoting");
        for (int i = 0; i < expected.size(); i++) {
            Step step = expected.get(i);
            for (String difference :
                    JsonComparison.differences(step.response(), actual.get(i).response())) {
                differences.record(
                        "%s %d→%s %s"
                                .formatted(
                                        name, step.code(), step.response().get("code"), difference),
                        "%.300s".formatted(step.fields()));
            }
        }
        differences.verify(entry -> entry.startsWith(name + " "));
    }

    private static List<Step> transcript(String address, Script script) throws Exception {
        try (RemotingWireClient wire = new RemotingWireClient(address)) {
            Recorder recorder = new Recorder(wire, new ArrayList<>());
            script.run(recorder);
            return recorder.steps;
        }
    }

    private record Step(int code, String fields, JsonNode response) {}

    private record Recorder(RemotingWireClient wire, List<Step> steps) {

        RemotingCommand call(int code, String fields, String body) throws Exception {
            RemotingCommand response = wire.call(code, fields, body);
            ObjectNode json =
                    JsonMapper.shared()
                            .createObjectNode()
                            .put("code", response.getCode())
                            .put("flag", response.getFlag())
                            .put("remark", response.getRemark());
            ObjectNode header = json.putObject("fields");
            if (response.getExtFields() != null) {
                response.getExtFields().forEach(header::put);
            }
            if (code == 11 && response.getCode() == 0) {
                RemotingWireClient.messages(response)
                        .forEach(
                                message ->
                                        describe(
                                                message,
                                                json.withArrayProperty("messages").addObject()));
            } else {
                json.put("body", RemotingWireClient.text(response));
            }
            JsonComparison.maskChosenValues(json, CHOSEN_VALUES);
            steps.add(new Step(code, fields, json));
            return response;
        }

        /// Omits the socket addresses, and the positions and the size in the server's store.
        private static void describe(MessageExt message, ObjectNode json) {
            json.put("topic", message.getTopic())
                    .put("queueId", message.getQueueId())
                    .put("queueOffset", message.getQueueOffset())
                    .put("flag", message.getFlag())
                    .put("sysFlag", message.getSysFlag())
                    .put("bornTimestamp", message.getBornTimestamp())
                    .put("storeTimestamp", message.getStoreTimestamp())
                    .put("reconsumeTimes", message.getReconsumeTimes())
                    .put("bodyCRC", message.getBodyCRC())
                    .put("body", StockClients.body(message));
            message.getProperties().forEach(json.putObject("properties")::put);
        }

        /// RocketMQ indexes messages after it has acknowledged them.
        void awaitEnd(String topic, long end) {
            StockClients.await()
                    .until(
                            () ->
                                    Long.parseLong(
                                                    wire.call(30, queueFields("g", topic))
                                                            .getExtFields()
                                                            .get("offset"))
                                            == end);
        }

        List<MessageExt> pullAll(String topic, long end) throws Exception {
            awaitEnd(topic, end);
            return RemotingWireClient.messages(call(11, queueFields("held", topic), ""));
        }
    }
}
