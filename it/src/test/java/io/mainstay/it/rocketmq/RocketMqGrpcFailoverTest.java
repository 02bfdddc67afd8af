package io.mainstay.it.rocketmq;

import static io.mainstay.it.rocketmq.GrpcClients.DEADLINE;
import static io.mainstay.it.rocketmq.GrpcClients.body;
import static io.mainstay.it.rocketmq.GrpcClients.consume;
import static io.mainstay.it.rocketmq.GrpcClients.message;
import static io.mainstay.it.rocketmq.GrpcClients.receive;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.TestCluster;
import io.mainstay.it.rocketmq.stock.StockClients;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;

import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.MessageView;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/// Kills a node under gRPC clients that were given only its address.
@LongTest
class RocketMqGrpcFailoverTest {
    private static final int KEYS = 6;
    private static final int MESSAGES = 600;

    @Test
    void nothingIsLostOrReorderedAndHandlesStayValid(@TempDir Path home) throws Exception {
        try (var cluster = TestCluster.processes(home, 3, GrpcClients.ENABLED);
                var clients = new GrpcClients(cluster.node(1).rocketMqGrpcAddress());
                var admin = new GrpcGroupAdmin(cluster.node(2))) {
            cluster.awaitBalanced();
            admin.configure("fifo", true, 16);
            List<Integer> ordered = new CopyOnWriteArrayList<>();
            List<Integer> concurrent = new CopyOnWriteArrayList<>();
            List<Producer> producers = new ArrayList<>();
            Map<SimpleConsumer, MessageView> unacked = new HashMap<>();
            for (int key = 0; key < KEYS; key++) {
                producers.add(clients.producer("orders", "held"));
                List<Integer> sink = key % 2 == 0 ? ordered : concurrent;
                clients.push(
                        key % 2 == 0 ? "fifo" : "concurrent",
                        List.of("orders"),
                        message -> {
                            sink.add(Integer.valueOf(body(message)));
                            return ConsumeResult.SUCCESS;
                        });
                producers.getLast().send(message("held", "unacked").build());
                SimpleConsumer consumer = clients.simple("holding", "held");
                unacked.put(consumer, receive(consumer, 1).getFirst());
            }
            Producer transactional = producers.getFirst();
            transactional.send(
                    message("held", "checked").addProperty("check", "COMMIT").build(),
                    transactional.beginTransaction());

            for (int number = 0; number < MESSAGES; number++) {
                if (number == MESSAGES / 2) {
                    cluster.stop(1);
                }
                producers
                        .get(number % KEYS)
                        .send(
                                message("orders", "" + number)
                                        .setMessageGroup("key-" + number % KEYS)
                                        .build());
            }

            for (var held : unacked.entrySet()) {
                held.getKey().ack(held.getValue());
            }
            assertThat(consume(unacked.keySet().iterator().next(), 1)).containsExactly("checked");
            admin.awaitCommitted("holding", "held", KEYS + 1);
            Conditions.await(
                    "all messages",
                    DEADLINE.multipliedBy(2),
                    () ->
                            Set.copyOf(ordered).size() == MESSAGES
                                    && Set.copyOf(concurrent).size() == MESSAGES);
            assertThat(
                            ordered.stream()
                                    .distinct()
                                    .collect(Collectors.groupingBy(number -> number % KEYS))
                                    .values())
                    .allSatisfy(ofKey -> assertThat(ofKey).isSorted());
        }
    }

    @Test
    void onlyClientsThatCanFailOverGetTheOtherNodes(@TempDir Path nodes) throws Exception {
        try (var three = TestCluster.embedded(nodes, 3, GrpcClients.ENABLED);
                var wire = new GrpcWireClient(three.node(1).rocketMqGrpcAddress(), "c")) {
            String request =
                    "{'topic':{'name':'t'},'endpoints':{'scheme':'IPv4','addresses':[{'host':'127.0.0.1','port':%d}]}}"
                            .formatted(three.node(1).port("rocketmq-grpc"));
            String addresses = "/messageQueues/0/broker/endpoints/addresses";

            StockClients.await()
                    .until(() -> wire.call("QueryRoute", request).at(addresses).size() == 3);
            assertThat(wire.in("NODE_JS").call("QueryRoute", request).at(addresses).size()).isOne();
        }
    }
}
