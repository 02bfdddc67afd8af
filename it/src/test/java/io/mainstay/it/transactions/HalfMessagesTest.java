package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Tests half messages, which are delivered when their sender's transaction commits. A sender that
/// reports no decision gets a check-back request on its own queue.
class HalfMessagesTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir Path directory;

    private static void prepare(TestNode node, String gid) throws Exception {
        String draft =
                """
                {"gid":"%s","trans_type":"msg","query_prepared":"queue:///orders.check","timeout_to_fail":1,
                 "retry_interval":1,"steps":[{"action":"queue:///notify"}],"payloads":["{\\"order\\":\\"%1$s\\"}"]}
                """
                        .formatted(gid);
        String url = "http://127.0.0.1:" + node.dtmPort() + "/api/dtmsvr/prepare";
        assertThat(TestHttp.call("POST", url, draft).body()).contains("SUCCESS");
    }

    private static GetResponse next(Channel channel, String queue) {
        return Conditions.awaitValue(
                "a message in " + queue, TIMEOUT, () -> channel.basicGet(queue, true));
    }

    private static void respond(Channel channel, GetResponse checkBack, String what)
            throws Exception {
        BasicProperties response =
                new BasicProperties.Builder()
                        .correlationId(checkBack.getProps().getCorrelationId())
                        .build();
        channel.basicPublish(
                "",
                checkBack.getProps().getReplyTo(),
                response,
                what.getBytes(StandardCharsets.UTF_8));
    }

    private static void confirmed(
            Channel channel, String queue, BasicProperties.Builder properties, byte[] body)
            throws Exception {
        channel.basicPublish("", queue, properties.build(), body);
        channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
    }

    private static BasicProperties.Builder headers(String name, String value) {
        return new BasicProperties.Builder().headers(Map.of(name, value));
    }

    /// A client that uses only AMQP can send half messages too.
    @Test
    void halfMessageIsDeliveredOnlyAfterItsPublisherCommits() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        try (TestNode node = EmbeddedNode.start(directory, "transactions.timeout-ms=2000")) {
            factory.setPort(node.amqpPort());
            try (Connection connection = factory.newConnection();
                    Channel channel = connection.createChannel()) {
                channel.confirmSelect();
                channel.queueDeclare("orders.check", true, false, false, null);
                channel.queueDeclare("notify", true, false, false, null);
                for (String id : List.of("committed", "rolled-back", "asked")) {
                    byte[] body = {0, (byte) 0xff, (byte) id.length()};
                    confirmed(
                            channel,
                            "notify",
                            headers("x-hold", "orders.check").messageId(id).type("binary"),
                            body);
                }
                assertThat(channel.basicGet("notify", true)).isNull();
                confirmed(channel, "", headers("x-commit", "committed"), new byte[0]);
                confirmed(channel, "", headers("x-rollback", "rolled-back"), new byte[0]);
                GetResponse first = next(channel, "notify");
                assertThat(first.getProps().getMessageId()).isEqualTo("committed");
                assertThat(first.getProps().getType()).isEqualTo("binary");
                assertThat(first.getBody()).containsExactly(0, 0xff, 9);
                // After a pause, the node may send check-backs for the other messages too.
                GetResponse checkBack = next(channel, "orders.check");
                while (!"asked".equals(checkBack.getProps().getHeaders().get("gid").toString())) {
                    checkBack = next(channel, "orders.check");
                }
                respond(channel, checkBack, "commit");
                assertThat(next(channel, "notify").getProps().getMessageId()).isEqualTo("asked");
                // A full queue parks a handoff, so both transactions end.
                channel.queueDeclare(
                        "short",
                        true,
                        false,
                        false,
                        Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
                for (String id : List.of("fits", "parked")) {
                    confirmed(
                            channel,
                            "short",
                            headers("x-hold", "orders.check").messageId(id),
                            new byte[1]);
                    confirmed(channel, "", headers("x-commit", id), new byte[0]);
                    awaitNoOpenTransactions(node);
                }
                assertThat(next(channel, "short").getProps().getMessageId()).isEqualTo("fits");
                assertThat(next(channel, "short").getProps().getMessageId()).isEqualTo("parked");

                // A commit for an unknown half message is nacked.
                channel.basicPublish(
                        "", "", headers("x-commit", "unheard-of").build(), new byte[0]);
                assertThat(channel.waitForConfirms(TIMEOUT.toMillis())).isFalse();
            }
        }
    }

    @Test
    void undecidedSenderGetsACheckBackOnItsQueue() throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHandshakeTimeout((int) TIMEOUT.toMillis());
        try (TestNode node = EmbeddedNode.start(directory)) {
            factory.setPort(node.amqpPort());
            try (Connection connection = factory.newConnection();
                    Channel channel = connection.createChannel()) {
                channel.queueDeclare("orders.check", true, false, false, null);
                channel.queueDeclare("notify", true, false, false, null);
                prepare(node, "committed");
                prepare(node, "rolled-back");
                prepare(node, "silent-at-first");
                List<String> asked = new ArrayList<>();
                while (!asked.contains("committed")
                        || !asked.contains("rolled-back")
                        || asked.indexOf("silent-at-first")
                                == asked.lastIndexOf("silent-at-first")) {
                    GetResponse checkBack = next(channel, "orders.check");
                    String gid = checkBack.getProps().getHeaders().get("gid").toString();
                    if (asked.contains(gid) || !gid.startsWith("silent")) {
                        respond(
                                channel,
                                checkBack,
                                gid.equals("rolled-back") ? "rollback" : "COMMIT");
                    }
                    asked.add(gid);
                }
                List<String> told = new ArrayList<>();
                while (told.size() < 2) {
                    GetResponse message = next(channel, "notify");
                    assertThat(message.getProps().getMessageId()).isNotEmpty();
                    told.add(new String(message.getBody(), StandardCharsets.UTF_8));
                }
                assertThat(told)
                        .containsExactlyInAnyOrder(
                                "{\"order\":\"committed\"}", "{\"order\":\"silent-at-first\"}");
                awaitNoOpenTransactions(node);
                assertThat(channel.basicGet("notify", true)).isNull();
            }
        }
    }

    private static void awaitNoOpenTransactions(TestNode node) {
        Conditions.await(
                "the end of all",
                TIMEOUT,
                () ->
                        TestHttp.get(node.httpUrl() + "/api/v1/transactions?state=open")
                                .body()
                                .equals("{\"items\":[]}"));
    }
}
