package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.OrderApplications.eventually;
import static io.mainstay.it.rocketmq.OrderApplications.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.it.cluster.TestCluster;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.MqAdminProcess;

import org.apache.rocketmq.client.producer.SendResult;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Runs RocketMQ's own `mqadmin` against three nodes.
@LongTest
class MqAdminTest {

    @TempDir static Path directory;
    private static TestCluster<EmbeddedNode> cluster;
    private static MqAdminProcess mqadmin;

    @BeforeAll
    static void start() throws Exception {
        cluster = TestCluster.embedded(directory, 3);
        cluster.awaitBalanced();
        mqadmin =
                new MqAdminProcess(
                        ExamplePaths.rocketMqPeer(),
                        directory.resolve("mqadmin"),
                        cluster.node(2).rocketMqAddress());
        eventually(
                () ->
                        assertThat(run("clusterList"))
                                .containsOnlyOnce("mainstay")
                                .contains("V5_3_3"));
    }

    @AfterAll
    static void stop() {
        mqadmin.close();
        cluster.close();
    }

    private static String run(String command) throws IOException {
        String output = mqadmin.run(command);
        assertThat(output).as(command).doesNotContain("Exception:", "not exist");
        return output;
    }

    @Test
    void topicsAndGroupsAreCreatedExportedAndDeleted() throws Exception {
        String topic = " -c DefaultCluster -t stock";
        String group = " -c DefaultCluster -g picking";
        run("updateTopic -r 2 -w 2 -o true -a +message.type=FIFO" + topic);
        run("updateTopic -r 3 -w 3" + topic);
        assertThat(mqadmin.run("updateTopic -r 2 -w 2" + topic)).contains("cannot be reduced");
        assertThat(mqadmin.run("updateTopic -p 4" + topic)).contains("perm must");
        assertThat(run("topicRoute -t stock")).contains("\"readQueueNums\":3");
        assertThat(run("sendMessage -t stock -p hello -b mainstay -i 1")).contains("SEND_OK");
        assertThat(run("topicStatus -t stock"))
                .containsPattern("mainstay +1 +0 +1 +20")
                .doesNotContain("via");
        assertThat(run("printMsg -t stock")).containsOnlyOnce("hello");
        run(
                "updateSubGroup -r 3 -p {\"type\":\"EXPONENTIAL\",\"exponentialRetryPolicy\":{\"initial\":100,\"max\":300}}"
                        + group);
        assertThat(run("getConsumerConfig -g picking"))
                .containsPattern("retryMaxTimes *= +3")
                .contains("100, 200, 300]");
        run(
                "updateTopicList -c DefaultCluster -f "
                        + Files.writeString(
                                directory.resolve("topics"), "[{\"topicName\":\"listed\"}]"));
        run(
                "updateSubGroupList -c DefaultCluster -f "
                        + Files.writeString(
                                directory.resolve("groups"), "[{\"groupName\":\"packing\"}]"));
        run("exportMetadata -c DefaultCluster -f " + directory);
        assertThat(directory.resolve("metadata.json"))
                .content()
                .contains("stock", "picking", "listed", "packing");
        assertThat(run("getBrokerConfig -c DefaultCluster")).contains("maxMessageSize");
        assertThat(run("brokerStatus -c DefaultCluster")).contains("brokerActive");
        assertThat(mqadmin.run("updateBrokerConfig -c DefaultCluster -k a -v b"))
                .contains("CODE: 3");

        run("deleteSubGroup -r true" + group);
        run("deleteTopic" + topic);
        assertThat(run("topicList")).contains("listed").doesNotContain("stock", "picking");
    }

    @Test
    void messagesAreFoundOnceAndReplayedToARunningConsumer() throws Exception {
        try (var apps = new OrderApplications(cluster.node(1).rocketMqAddress())) {
            SendResult sent = apps.producer().send(order("orders", "order-1"));
            List<String> billed = apps.consume("billing", "orders", "paid");
            assertThat(run("queryMsgByKey -t orders -k order-1")).containsOnlyOnce(sent.getMsgId());
            assertThat(run("queryMsgByUniqueKey -t orders -i " + sent.getMsgId()))
                    .contains("[order-1]");
            assertThat(
                            run(
                                    "queryMsgByOffset -t orders -b mainstay -o 0 -i "
                                            + sent.getMessageQueue().getQueueId()))
                    .contains("[order-1]");
            eventually(
                    () ->
                            assertThat(run("queryMsgById -t orders -i " + sent.getOffsetMsgId()))
                                    .contains("trackType=CONSUMED,"));
            assertThat(run("consumerProgress -g billing"))
                    .containsPattern("orders +mainstay +\\d +1 +1 +0");
            assertThat(run("consumerProgress -g billing")).contains("Consume TPS: 0.02");
            assertThat(run("clusterList")).doesNotContain(" 0.00(", "NaN(");
            assertThat(run("consumerProgress")).containsPattern("billing +1 ");
            assertThat(run("statsAll -t orders")).containsPattern("orders +billing +0 .* 1 +1\n");
            assertThat(run("producerConnection -g shop -t orders")).containsOnlyOnce("JAVA");
            String client =
                    run("consumerConnection -g billing")
                            .lines()
                            .filter(line -> line.contains("@"))
                            .findFirst()
                            .orElseThrow()
                            .split(" ", 2)[0];
            assertThat(run("consumerStatus -g billing -i " + client))
                    .contains("SubExpression: paid");
            eventually(
                    () ->
                            assertThat(run("queryMsgTraceById -i " + sent.getMsgId()))
                                    .contains("Pub", "Sub"));

            assertThat(
                            run(
                                    "queryMsgById -t orders -g billing -d "
                                            + client
                                            + " -i "
                                            + sent.getOffsetMsgId()))
                    .contains("CR_SUCCESS");
            billed.clear();
            run("resetOffsetByTime -g billing -t orders -s 1");
            eventually(() -> assertThat(billed).contains("order-1"));
        }
        run("sendMessage -t orders -p skipped");
        assertThat(run("consumerProgress -g billing")).doesNotContain("Diff Total: 0");
        run("skipAccumulatedMessage -g billing -t orders");
        assertThat(run("consumerProgress -g billing")).contains("Diff Total: 0");
    }
}
