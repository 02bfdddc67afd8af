package io.mainstay.it.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

class InflightMessagesTest {
    @Test
    void progressCountsTheUncommittedDeliveriesOfBothProtocols(@TempDir Path home)
            throws Exception {
        try (var node = EmbeddedNode.start(home, "rocketmq-grpc.enabled=true");
                var wire = new RemotingWireClient(node.rocketMqAddress());
                var grpc =
                        new GrpcWireClient(
                                node.address() + ":" + node.port("rocketmq-grpc"), "a")) {
            for (String body : List.of("a", "b", "c")) {
                RemotingWireClient.idOf(wire.send("orders", "", body));
            }
            wire.heartbeat("b", "pulls", "orders");
            wire.succeed(11, RemotingWireClient.queueFields("pulls", "orders") + "&maxMsgNums=2");
            grpc.call(
                    "ReceiveMessage",
                    "{'group':{'name':'pops'},'messageQueue':{'topic':{'name':'orders'}},'batchSize':2,'invisibleDuration':'600s','longPollingTimeout':'50s'}");

            for (String group : List.of("pulls", "pops")) {
                assertThat(
                                RemotingWireClient.text(
                                        wire.call(208, "topic=orders&consumerGroup=" + group)))
                        .contains("\"pullOffset\":2")
                        .doesNotContain("\"consumerOffset\":2");
            }
        }
    }
}
