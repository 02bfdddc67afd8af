package io.mainstay.it.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.ExamplePaths;
import io.mainstay.it.peer.ExpectedDifferences;
import io.mainstay.it.peer.JsonComparison;
import io.mainstay.it.peer.PeerProcesses;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.RocketMqServerProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Runs [GrpcScript] against a node and the proxy of RocketMQ 5.3.3, and compares whole responses.
@LongTest
@Timeout(900)
class GrpcDifferentialTest {

    /// Each server's own address, clock and opaque handles.
    private static final Set<String> CHOSEN_VALUES =
            Set.of(
                    "port",
                    "storeHost",
                    "storeTimestamp",
                    "deliveryTimestamp",
                    "receiptHandle",
                    "recallHandle",
                    "transactionId");

    @TempDir Path home;

    @Test
    void responsesDifferOnlyAsListed() throws Exception {
        Map<String, JsonNode> actual;
        try (EmbeddedNode node = EmbeddedNode.start(home.resolve("node"), GrpcClients.ENABLED)) {
            createTopics(node.rocketMqAddress(), node.rocketMqAddress());
            actual = run(node.rocketMqGrpcAddress());
        }
        ExpectedDifferences differences = ExpectedDifferences.load("rocketmq-grpc");
        runAgainstProxy()
                .forEach(
                        (step, expected) ->
                                compare(expected, actual.get(step))
                                        .forEach(
                                                difference ->
                                                        differences.record(
                                                                step + " " + difference)));
        differences.verify();
    }

    private static List<String> compare(JsonNode expected, JsonNode actual) {
        List<String> all = JsonComparison.differences(expected, actual);
        // With another code, the rest differs as a consequence.
        return all.stream()
                .filter(one -> one.matches("\\.(grpc|status\\.code): .*"))
                .findFirst()
                .map(List::of)
                .orElse(all);
    }

    private Map<String, JsonNode> runAgainstProxy() throws Exception {
        try (var real =
                RocketMqServerProcess.start(
                        ExamplePaths.rocketMqPeer(),
                        home.resolve("real"),
                        "brokerFastFailureEnable=false")) {
            createTopics(real.brokerAddress(), real.nameServerAddress());
            int port = ReservedPorts.reserve();
            JavaProcess proxy = startProxy(real.nameServerAddress(), port);
            try {
                return run("127.0.0.1:" + port);
            } finally {
                proxy.kill();
            }
        }
    }

    private JavaProcess startProxy(String nameServer, int port) {
        Path settings = home.resolve("proxy.json");
        JsonMapper.shared()
                .writeValue(
                        settings,
                        Map.of(
                                "rocketMQClusterName",
                                RocketMqServerProcess.CLUSTER,
                                "namesrvAddr",
                                nameServer,
                                "localServeAddr",
                                "127.0.0.1",
                                "grpcServerPort",
                                port));
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("384m"));
        flags.addAll(RocketMqServerProcess.flags(home, nameServer));
        return PeerProcesses.start(
                new JavaProcess.Command(
                        "RocketMQ's proxy",
                        JavaProcess.sameJava(),
                        flags,
                        JavaProcess.classpathOf(ExamplePaths.rocketMqPeer()),
                        "io.mainstay.peer.RocketMqProxyPeer",
                        List.of(settings.toString()),
                        home.resolve("proxy.log")),
                "Proxy is ready");
    }

    private static void createTopics(String brokerAddress, String nameServerAddress)
            throws Exception {
        try (var broker = new RemotingWireClient(brokerAddress);
                var nameServer = new RemotingWireClient(nameServerAddress)) {
            for (String topic : GrpcScript.TOPICS) {
                var created =
                        broker.call(
                                17,
                                "topic=%s&defaultTopic=TBW102&readQueueNums=1&writeQueueNums=1&perm=6&topicFilterType=SINGLE_TAG&order=false&attributes=+message.type=%1$s"
                                        .formatted(topic));
                assertThat(created.getCode()).as("%s", created).isZero();
                Conditions.await(
                        "the route of " + topic,
                        GrpcClients.DEADLINE,
                        () -> nameServer.call(105, "topic=" + topic).getCode() == 0);
            }
        }
    }

    private static Map<String, JsonNode> run(String address) throws Exception {
        try (GrpcScript script = new GrpcScript(address)) {
            Map<String, JsonNode> responses = script.run();
            responses
                    .values()
                    .forEach(response -> JsonComparison.maskChosenValues(response, CHOSEN_VALUES));
            return responses;
        }
    }
}
