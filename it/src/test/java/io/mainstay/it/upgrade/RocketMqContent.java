package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.rocketmq.GrpcClients;
import io.mainstay.it.rocketmq.RemotingWireClient;

import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// An access key, RocketMQ messages, a half message, a timer, an offset, a queue lock and a pop cursor.
final class RocketMqContent implements ReleasedData.Content {

    private static final int QUERY_OFFSET = 14;
    private static final int UPDATE_OFFSET = 15;
    private static final int VIEW_MESSAGE = 33;
    private static final int END_TRANSACTION = 37;
    private static final int LOCK_QUEUES = 41;

    private static final String YEAR_2100_MS = "4102444800000";
    private static final Duration OFFSET_RETENTION = Duration.ofDays(7);

    private static RemotingWireClient remoting(NodeClients clients, String part)
            throws IOException {
        return new RemotingWireClient(clients.node().rocketMqAddress())
                .signedWith("access-" + part, NodeClients.PASSWORD);
    }

    /// Receives and acks the next message of the pop consumer group.
    private static List<String> pop(NodeClients clients, String part) throws Exception {
        try (GrpcClients grpc = new GrpcClients(clients.node().rocketMqGrpcAddress())) {
            grpc.configuration()
                    .setCredentialProvider(
                            new StaticSessionCredentialsProvider(
                                    "access-" + part, NodeClients.PASSWORD));
            return GrpcClients.consume(grpc.simple("pop-" + part, "rocket-" + part), 1);
        }
    }

    private static RemotingCommand succeed(RemotingCommand response) {
        assertThat(response.getCode()).as(response.getRemark()).isZero();
        return response;
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        String topic = "rocket-" + part;
        String group = "pull-" + part;
        clients.api(
                "PUT",
                "access-keys/access-" + part,
                "{'user':'%s','secret':'%s'}".formatted(NodeClients.USER, NodeClients.PASSWORD));
        new KafkaClients(clients).createTopic(topic, Map.of());
        try (RemotingWireClient wire = remoting(clients, part)) {
            long first =
                    RemotingWireClient.idOf(wire.send(topic, "TAGS:new,KEYS:order-1", "first"));
            clients.facts().put("message-id-" + part, Long.toString(first));
            assertThat(pop(clients, part)).containsExactly("first");
            succeed(wire.send(topic, "TAGS:paid", "second"));
            long half =
                    RemotingWireClient.idOf(
                            wire.send(
                                    topic, "TAGS:sent,TRAN_MSG:true,UNIQ_KEY:h,PGROUP:p", "half"));
            clients.facts().put("half-id-" + part, Long.toString(half));
            succeed(wire.send(topic, "TIMER_DELIVER_MS:" + YEAR_2100_MS, "timer"));
            succeed(
                    wire.call(
                            UPDATE_OFFSET,
                            RemotingWireClient.queueFields(group, topic) + "&commitOffset=1"));
            // The lock soon expires, but its state must remain readable.
            assertThat(
                            wire.call(
                                            LOCK_QUEUES,
                                            "",
                                            RemotingWireClient.lockBody("c", group, topic))
                                    .getBody())
                    .asString()
                    .contains(topic);
        }
    }

    @Override
    public void verify(NodeClients clients, String part) throws Exception {
        String topic = "rocket-" + part;
        try (RemotingWireClient wire = remoting(clients, part)) {
            assertThat(wire.poll(topic, 0))
                    .map(
                            message ->
                                    message.getTags()
                                            + ":"
                                            + new String(message.getBody(), StandardCharsets.UTF_8))
                    .containsExactly("new:first", "paid:second");
            assertThat(
                            succeed(
                                            wire.call(
                                                    VIEW_MESSAGE,
                                                    "offset="
                                                            + clients.facts()
                                                                    .get("message-id-" + part)))
                                    .getBody())
                    .asString()
                    .contains("first", "order-1");
            succeed(
                    wire.call(
                            END_TRANSACTION,
                            "commitOrRollback=8&msgId=h&commitLogOffset="
                                    + clients.facts().get("half-id-" + part)));
            assertThat(wire.poll(topic, 2).getFirst().getBody()).asString().isEqualTo("half");
            assertThat(clients.get("rocketmq/topics/" + topic + "/pending").toString())
                    .contains(YEAR_2100_MS);
            if (clients.isWithin(OFFSET_RETENTION)) {
                assertThat(
                                wire.call(
                                                QUERY_OFFSET,
                                                RemotingWireClient.queueFields(
                                                        "pull-" + part, topic))
                                        .getExtFields())
                        .containsEntry("offset", "1");
                assertThat(pop(clients, part)).containsExactly("second");
            }
        }
    }
}
