package io.mainstay.it.cluster;

import static io.mainstay.it.cluster.UpgradeFromReleaseTest.startReleased;
import static io.mainstay.it.cluster.UpgradeFromReleaseTest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Tests the requests whose format differs from that of the latest release, before and after `finalize`.
@LongTest
@Tag("upgrade-rolling")
class RequestsAcrossReleasesTest {
    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /// @param request the method and the path; `body` is JSON with single quotes
    private static JsonNode api(NodeProcess node, String request, String body, int status)
            throws Exception {
        String[] parts = request.split(" ", 2);
        var response =
                TestHttp.call(
                        parts[0], node.httpUrl() + "/api/v1/" + parts[1], body.replace('\'', '"'));
        assertThat(response.status()).as(response.body()).isEqualTo(status);
        return JsonMapper.shared().readTree(response.body());
    }

    @Test
    void adminApiOfAnUpgradedNodeWorksBesideTheRelease() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(directory, 3)) {
            cluster.awaitBalanced();
            upgrade(cluster, 1);
            NodeProcess upgraded = cluster.node(1);
            NodeProcess released = cluster.node(2);

            for (String schedule : List.of("0 1 1 1 *", "0 2 1 1 *")) {
                api(
                        upgraded,
                        "PUT jobs/yearly",
                        "{'schedule':'%s','target':'lb://absent/run'}".formatted(schedule),
                        200);
                assertThat(api(released, "GET jobs", "", 200).findValuesAsString("schedule"))
                        .containsExactly(schedule);
            }

            String document = "documents/G/app.txt";
            api(upgraded, "PUT " + document, "{'content':'main'}", 200);
            api(
                    upgraded,
                    "PUT " + document,
                    "{'content':'gray','gray':'beta','addresses':['10.0.0.1']}",
                    200);
            assertThat(
                            api(upgraded, "DELETE " + document + "/gray/beta?ifRevision=2", "", 503)
                                    .toString())
                    .contains("cluster finalize");
            api(upgraded, "DELETE " + document + "/gray/beta", "", 200);
            assertThat(api(released, "GET " + document, "", 200).findValuesAsString("content"))
                    .containsExactly("main");

            api(upgraded, "PUT messaging/topics/orders", "{'partitions':1}", 200);
            api(
                    upgraded,
                    "POST messaging/topics/orders/records",
                    "{'records':[{'payload':'a'},{'payload':'b'}]}",
                    200);
            try (var consumer = consumer(released)) {
                consumer.subscribe(List.of("orders"));
                Conditions.await(
                        "a record",
                        Workload.DEADLINE,
                        () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
                consumer.commitSync();
                JsonNode position =
                        api(upgraded, "GET messaging/groups/billing", "", 200).at("/positions/0");
                assertThat(position.get("lag").intValue()).isOne();
            }
            String reset = "PUT messaging/groups/billing/topics/orders";
            assertThat(
                            api(upgraded, reset, "{'offsets':[{'partition':0,'offset':0}]}", 409)
                                    .toString())
                    .contains("cluster finalize");
            assertThat(api(upgraded, reset, "{'to':'earliest'}", 200).findValuesAsString("to"))
                    .containsExactly("0");
        }
    }

    private static KafkaConsumer<String, String> consumer(NodeProcess node) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.kafkaPort(),
                        "group.id",
                        "billing",
                        "auto.offset.reset",
                        "earliest",
                        "enable.auto.commit",
                        false,
                        "max.poll.records",
                        1),
                new StringDeserializer(),
                new StringDeserializer());
    }

    @Test
    void halfMessageOfTheReleaseCannotBeDecidedByDtmAtANodeWithoutItsReplica() throws Exception {
        try (TestCluster<NodeProcess> cluster = startReleased(directory, 1)) {
            NodeProcess withoutReplicas = cluster.join("cluster.replicas=false");
            try (Connection connection = QueueFlow.connect(cluster.node(1))) {
                Channel channel = connection.createChannel();
                channel.queueDeclare("notify", true, false, false, null);
                channel.queueDeclare("check", true, false, false, null);
                publish(channel, "notify", "x-hold", "check");
            }
            for (NodeProcess node : cluster.nodes()) {
                assertThat(node.terminate()).isTrue();
                node.restart(JavaProcess.sameClasspath());
            }
            Conditions.await(
                    "finalize",
                    Workload.DEADLINE,
                    () -> cluster.tryCli("finalize").exitCode() == 0);
            cluster.awaitBalanced();

            for (String operation : List.of("abort", "submit")) {
                String url =
                        "http://127.0.0.1:%d/api/dtmsvr/%s"
                                .formatted(withoutReplicas.dtmPort(), operation);
                String body =
                        "{'gid':'half','trans_type':'msg','steps':[{'action':'lb://absent/run'}],'payloads':['']}";
                assertThat(TestHttp.call("POST", url, body.replace('\'', '"')).body())
                        .contains("is reserved");
            }

            try (Connection connection = QueueFlow.connect(withoutReplicas)) {
                Channel channel = connection.createChannel();
                assertThat(channel.basicGet("notify", true)).isNull();
                publish(channel, "", "x-commit", "half");
                Conditions.awaitValue(
                        "the message", Workload.DEADLINE, () -> channel.basicGet("notify", true));
            }
        }
    }

    private static void publish(Channel channel, String queue, String header, String value)
            throws Exception {
        channel.confirmSelect();
        channel.basicPublish(
                "",
                queue,
                new AMQP.BasicProperties.Builder()
                        .messageId("half")
                        .headers(Map.of(header, value))
                        .build(),
                new byte[1]);
        channel.waitForConfirmsOrDie(Workload.DEADLINE.toMillis());
    }
}
