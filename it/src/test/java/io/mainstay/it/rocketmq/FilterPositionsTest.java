package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.sendFields;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.rocketmq.stock.StockClients;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Tests the positions of a consumer group whose members subscribe differently.
@Timeout(180)
class FilterPositionsTest {
    private static final int RETRY_IMMEDIATELY = 20;
    private static final int OFFSET_MOVED = 21;
    private static final int QUERY_NOT_FOUND = 22;

    @AutoClose private static EmbeddedNode node;

    @AutoClose private RemotingWireClient wire;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = EmbeddedNode.start(home);
    }

    @BeforeEach
    void connect() throws IOException {
        wire = new RemotingWireClient(node.rocketMqAddress());
    }

    @Test
    void filterThatLeftBeforeAnyCommitKeepsItsMessages() throws Exception {
        String queue = queueFields("brief", "brief");
        RemotingWireClient.idOf(wire.send("brief", "TAGS:a", "first"));
        RemotingWireClient.idOf(wire.send("brief", "TAGS:b", "waiting"));
        try (var a = new RemotingWireClient(node.rocketMqAddress());
                var b = new RemotingWireClient(node.rocketMqAddress())) {
            a.withTags("a");
            b.withTags("b");
            assertThat(a.heartbeat("a", "brief", "brief").getCode()).isZero();
            assertThat(a.call(15, queue + "&commitOffset=1").getCode()).isZero();
            assertThat(b.heartbeat("b", "brief", "brief").getCode()).isZero();
            assertThat(b.call(14, queue).getExtFields()).containsEntry("offset", "1");
            assertThat(b.call(35, "clientID=b&consumerGroup=brief").getCode()).isZero();
            // The node forgets a group without members, so only a stored position remains.
            assertThat(a.call(35, "clientID=a&consumerGroup=brief").getCode()).isZero();
            assertThat(a.heartbeat("a", "brief", "brief").getCode()).isZero();
            assertThat(a.call(15, queue + "&commitOffset=2").getCode()).isZero();

            assertThat(b.heartbeat("b", "brief", "brief").getCode()).isZero();
            assertThat(b.call(14, queue).getExtFields()).containsEntry("offset", "1");
        }
    }

    @Test
    void queryBeforeTheHeartbeatDoesNotSkipTheMessagesOfAnAbsentFilter() throws Exception {
        String queue = queueFields("back", "back");
        RemotingWireClient.idOf(wire.send("back", "TAGS:a", "waiting"));
        try (var a = new RemotingWireClient(node.rocketMqAddress()).withTags("a");
                var vip = new RemotingWireClient(node.rocketMqAddress())) {
            a.heartbeat("a", "back", "back");
            wire.withTags("b").heartbeat("b", "back", "back");
            a.succeed(15, queue);
            a.succeed(35, "clientID=a&consumerGroup=back");
            wire.succeed(35, "clientID=b&consumerGroup=back");
            wire.heartbeat("b", "back", "back");
            wire.succeed(15, queue + "&commitOffset=1");

            assertThat(a.call(14, queue).getExtFields()).containsEntry("offset", "1");
            a.heartbeat("a", "back", "back");
            a.succeed(15, queue + "&commitOffset=1");
            var moved = a.call(11, queue + "&sysFlag=1&queueOffset=1&commitOffset=1");
            assertThat(moved.getCode()).isEqualTo(OFFSET_MOVED);
            assertThat(moved.getExtFields()).containsEntry("nextBeginOffset", "0");
            a.succeed(15, queue + "&commitOffset=1");

            assertThat(vip.call(14, queue).getExtFields()).containsEntry("offset", "0");
            assertThat(a.call(11, queue + "&sysFlag=0").getCode()).isEqualTo(RETRY_IMMEDIATELY);
            assertThat(pullBodies(a, queue)).isEqualTo("waiting");
            a.succeed(15, queue + "&commitOffset=1");
            assertThat(a.call(14, queue).getExtFields()).containsEntry("offset", "1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void filtersOfANewGroupStartWhereTheQueueEndedForTheFirstOne(boolean isFirstAlone)
            throws Exception {
        String name = "trimmed-" + isFirstAlone;
        String queue = queueFields(name, name);
        createQueueWithoutFirstMessage(name);
        try (var b = new RemotingWireClient(node.rocketMqAddress()).withTags("b")) {
            wire.withTags("a").heartbeat("a", name, name);
            if (isFirstAlone) {
                assertThat(wire.call(14, queue).getCode()).isEqualTo(QUERY_NOT_FOUND);
            }
            b.heartbeat("b", name, name);
            if (!isFirstAlone) {
                b.succeed(35, "clientID=b&consumerGroup=" + name);
            }
            RemotingWireClient.idOf(wire.send(name, "TAGS:b", "new"));
            wire.succeed(15, queue + "&commitOffset=3");

            b.heartbeat("b", name, name);
            assertThat(b.call(14, queue).getExtFields()).containsEntry("offset", "2");
            assertThat(pullBodies(b, queue + "&queueOffset=2")).isEqualTo("new");
        }
    }

    @Test
    void pullConsumerThatLeavesANewGroupAfterItsQueryKeepsItsMessages() throws Exception {
        String queue = queueFields("queried", "queried");
        createQueueWithoutFirstMessage("queried");
        try (var b = new RemotingWireClient(node.rocketMqAddress()).withTags("b")) {
            wire.withTags("a").heartbeat("a", "queried", "queried");
            b.asPullConsumer().heartbeat("b", "queried", "queried");
            assertThat(b.call(14, queue).getCode()).isEqualTo(QUERY_NOT_FOUND);
            b.succeed(35, "clientID=b&consumerGroup=queried");
            // The node forgets a group without members, so only a stored position remains.
            wire.succeed(35, "clientID=a&consumerGroup=queried");
            wire.heartbeat("a", "queried", "queried");
            wire.succeed(15, queue + "&commitOffset=2");

            b.heartbeat("b", "queried", "queried");
            assertThat(b.call(14, queue).getExtFields()).containsEntry("offset", "0");
        }
    }

    /// The queue then has one message, with the tag `b` at offset 1.
    private void createQueueWithoutFirstMessage(String topic) throws Exception {
        for (String tag : List.of("a", "b")) {
            RemotingWireClient.idOf(wire.send(topic, "TAGS:" + tag, "old"));
        }
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort()))) {
            var first = Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(1));
            admin.deleteRecords(first).all().get();
        }
    }

    @Test
    void laggingMemberDoesNotRepeatTheMessagesOfACohortThatLeft() throws Exception {
        String queue = queueFields("rolling", "rolling");
        RemotingWireClient.idOf(wire.send("rolling", "", "consumed"));
        RemotingWireClient.idOf(wire.send("rolling", "", "waiting"));
        try (var old = new RemotingWireClient(node.rocketMqAddress())) {
            assertThat(old.heartbeat("old", "rolling", "rolling").getCode()).isZero();
            assertThat(wire.heartbeat("new", "rolling", "rolling", "rolling-added").getCode())
                    .isZero();
            assertThat(old.call(15, queue + "&commitOffset=1").getCode()).isZero();
            assertThat(old.call(35, "clientID=old&consumerGroup=rolling").getCode()).isZero();
        }

        // The pull also commits the offset at which the member has waited.
        assertThat(RemotingWireClient.messages(wire.call(11, queue + "&sysFlag=5")))
                .extracting(StockClients::body)
                .containsExactly("waiting");
    }

    @Test
    void memberWithAFurtherTopicGetsItsShareOfTheQueues() throws Exception {
        try (var canary = new RemotingWireClient(node.rocketMqAddress())) {
            wire.heartbeat("old", "canary", "canary");
            canary.heartbeat("new", "canary", "canary", "audit");
            List<String> receivers = new ArrayList<>();
            for (int queue = 0; queue < 2; queue++) {
                wire.call(310, sendFields("canary", "") + "&e=" + queue, "a");
                for (var member : Map.of("old", wire, "new", canary).entrySet()) {
                    if (member.getValue()
                                    .call(11, queueFields("canary", "canary") + "&queueId=" + queue)
                                    .getCode()
                            == 0) {
                        receivers.add(member.getKey());
                    }
                }
            }

            assertThat(receivers).containsExactlyInAnyOrder("old", "new");
        }
    }

    @ParameterizedTest
    @CsvSource({"widened, a||b||c, 3, a", "overlapping, b||c, 0, aa", "disjoint, c, 0, aba"})
    void filterThatReturnsGetsOnlyUnconsumedMessages(
            String name, String newTags, String start, String bodies) throws Exception {
        String queue = queueFields(name, name);
        for (String tag : List.of("a", "b", "c", "a")) {
            wire.send(name, "TAGS:" + tag, tag);
        }
        try (var old = new RemotingWireClient(node.rocketMqAddress()).withTags("a||b")) {
            old.heartbeat("old", name, name);
            wire.withTags(newTags).heartbeat("new", name, name);
            old.call(15, queue);
            old.call(35, "clientID=old&consumerGroup=" + name);
            wire.call(15, queue + "&commitOffset=3");
            wire.call(35, "clientID=new&consumerGroup=" + name);

            old.heartbeat("old", name, name);
            assertThat(old.call(14, queue).getExtFields()).containsEntry("offset", start);
            assertThat(pullBodies(old, queue + "&queueOffset=" + start)).isEqualTo(bodies);

            // An operator rewinds the group.
            wire.call(15, queue + "&commitOffset=1");
            assertThat(old.call(14, queue).getExtFields()).containsEntry("offset", "1");
            assertThat(pullBodies(old, queue + "&queueOffset=1")).isEqualTo("ba");
        }
    }

    private static String pullBodies(RemotingWireClient member, String fields) throws Exception {
        return String.join(
                "",
                StockClients.bodies(
                        RemotingWireClient.messages(member.call(11, fields + "&sysFlag=0"))));
    }
}
