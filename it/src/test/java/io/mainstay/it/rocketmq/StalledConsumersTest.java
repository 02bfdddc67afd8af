package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.RemotingWireClient.queueFields;
import static io.mainstay.it.rocketmq.RemotingWireClient.sendFields;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// A consumer reads large messages beside a crowd that has asked for more than the node's memory,
/// and does not read.
@LongTest
class StalledConsumersTest {
    private static final int STALLED = 300;
    private static final int READS = 8;

    private final List<AutoCloseable> crowd = new ArrayList<>();
    @AutoClose private NodeProcess node;
    @AutoClose private RemotingWireClient wire;

    @BeforeEach
    void start(@TempDir Path home) throws Exception {
        node =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        List.of("-Xmx512m"),
                        home,
                        "rocketmq-grpc.enabled=true");
        wire = new RemotingWireClient(node.rocketMqAddress());
    }

    @AfterEach
    void closeCrowd() throws Exception {
        for (AutoCloseable client : crowd) {
            client.close();
        }
        assertThat(node.process().log().lines())
                .noneMatch(line -> line.matches(".*(OutOf\\w*Memory|Memory is low).*"));
    }

    private void send(int messages) throws Exception {
        for (int i = 0; i < messages; i++) {
            RemotingWireClient.idOf(wire.call(310, sendFields("large", ""), new byte[4 << 20]));
        }
    }

    private double delivered() throws Exception {
        return TestHttp.get(node.httpUrl() + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("mainstay_rocketmq_messages_delivered_total"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    /// @param read by a consumer from before the crowd
    /// @param firstRead by one that connects after it
    private void assertOvertakesCrowd(Callable<Integer> read, Callable<Integer> firstRead)
            throws Exception {
        Conditions.await("unread responses", GrpcClients.DEADLINE, () -> delivered() >= 20);
        List<Long> waitsMs = new ArrayList<>();
        for (int i = 0; i < READS; i++) {
            long startNanos = System.nanoTime();
            assertThat((i == READS - 1 ? firstRead : read).call()).isOne();
            waitsMs.add((System.nanoTime() - startNanos) / 1_000_000);
            if (i == 2) {
                assertThat(delivered())
                        .as("deliveries after waits of %s ms", waitsMs)
                        .isLessThan(STALLED);
            }
        }
        System.out.printf("Waits in ms: %s; %.0f deliveries%n", waitsMs, delivered());
    }

    @Test
    void pullsOvertakeStalledConsumers() throws Exception {
        send(1);
        wire.poll("large", 0);
        for (int i = 0; i < STALLED; i++) {
            var stalled = new RemotingWireClient(node.rocketMqAddress());
            crowd.add(stalled);
            for (int pull = 0; pull < 4; pull++) {
                stalled.write(stalled.request(11, queueFields("stalled", "large"), null));
            }
        }
        assertOvertakesCrowd(
                () -> wire.poll("large", 0).size(),
                () -> {
                    try (var late = new RemotingWireClient(node.rocketMqAddress())) {
                        return late.poll("large", 0).size();
                    }
                });
    }

    private static String receiveFields(String group) {
        return "{'group':{'name':'%s'},'messageQueue':{'topic':{'name':'large'}},'filterExpression':{'type':'TAG','expression':'*'},'batchSize':1,'invisibleDuration':'600s','longPollingTimeout':'50s'}"
                .formatted(group);
    }

    private static int receive(GrpcWireClient client) throws Exception {
        return client.call("ReceiveMessage", receiveFields("readers")).path("message").size();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void receivesOvertakeStalledConsumers(boolean isOneGroup) throws Exception {
        send(1 + READS + (isOneGroup ? STALLED : 0));
        String address = node.address() + ":" + node.port("rocketmq-grpc");
        try (var reader = new GrpcWireClient(address, "reader");
                var late = new GrpcWireClient(address, "late")) {
            receive(reader);
            for (int i = 0; i < STALLED; i++) {
                var stalled = new GrpcWireClient(address, "stalled" + i);
                crowd.add(stalled);
                stalled.callWithoutReading(
                        "ReceiveMessage", receiveFields(isOneGroup ? "readers" : "g" + i));
            }
            assertOvertakesCrowd(() -> receive(reader), () -> receive(late));
        }
    }
}
