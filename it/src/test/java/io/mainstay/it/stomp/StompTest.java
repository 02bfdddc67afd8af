package io.mainstay.it.stomp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;

import io.mainstay.it.stomp.RawStompClient.Frame;
import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.EOFException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Runs the shared cases, and those in which Mainstay differs from RabbitMQ, against a node in another process.
class StompTest extends StompCases {
    private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path home) {
        node =
                NodeProcess.start(
                        home,
                        "amqp.message-max-bytes=1MiB",
                        "stomp-ws.allowed-origins=*,https://app.example,http://localhost:3000,"
                                + RELAY_ORIGIN);
    }

    @AfterAll
    static void stop() {
        String log = node.process().log();
        node.close();
        assertThat(log.lines())
                .noneMatch(line -> line.startsWith("\tat ") || line.contains("LEAK"));
    }

    @Override
    int port() {
        return node.port("stomp");
    }

    @Override
    int webSocketPort() {
        return node.port("stomp-ws");
    }

    private static String get(String path) throws Exception {
        return TestHttp.get(node.httpUrl() + path).body();
    }

    @Override
    void checkUserQueue(String prefix) throws Exception {
        Matcher name =
                Pattern.compile(prefix + "[^\"]+")
                        .matcher(get("/api/v1/messaging/queues?name=" + prefix));
        assertThat(name.find()).isTrue();
        assertThat(get("/api/v1/messaging/queues/" + name.group())).contains("x-expires");
    }

    @Test
    void onlySpringsUserQueuesExpire() throws Exception {
        RawStompClient client = connect();
        client.call(
                "SUBSCRIBE|id:1|destination:/queue/errors-user1a|simpOrigDestination:/user/queue/errors");
        client.call("SEND|destination:/queue/errors-user1a");
        client.call("SUBSCRIBE|id:2|destination:/queue/new-users");
        checkUserQueue("errors-user");
        assertThat(get("/api/v1/messaging/queues/new-users"))
                .contains("arguments")
                .doesNotContain("x-expires");
    }

    @ParameterizedTest
    @CsvSource({
        "/topic/a/b, /topic/a/b",
        "/topic/a%2Fb, /topic/a%2Fb",
        "/topic/stock.>, /topic/stock.a.b",
        "/queue/Consumer.A.VirtualTopic.X, /topic/VirtualTopic.X"
    })
    void destinationsOfSpringAndActiveMqWork(String subscribed, String sent) throws Exception {
        RawStompClient client = open().connect("|host:localhost");
        client.call("SUBSCRIBE|id:1|destination:" + subscribed);
        client.call("SEND|destination:" + sent);
        assertThat(client.message().header("destination")).isEqualTo(sent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/queue/selected", "/topic/selected", "/exchange/amq.direct/selected"})
    void selectorComparesHeadersWithNumbers(String destination) throws Exception {
        RawStompClient client = connect();
        client.call(
                "SUBSCRIBE|id:1|selector:n > 9 AND n + n = 20 AND code = '07' AND ok = true|destination:"
                        + destination);
        client.call("SEND|n:9|code:07|ok:true|destination:" + destination, "no");
        client.call("SEND|n:10|code:07|ok:true|destination:" + destination, "yes");
        assertThat(client.message().body()).isEqualTo("yes");
    }

    @Test
    void activeMqDurableSubscriptionSkipsLocalMessages() throws Exception {
        String subscription =
                "|id:1|destination:/topic/prices|activemq.subscriptionName:p|activemq.noLocal:true";
        RawStompClient first = open().connect("|client-id:shop");
        first.call("SUBSCRIBE" + subscription);
        assertThat(
                        open().connect("|client-id:shop")
                                .fail("SUBSCRIBE" + subscription)
                                .header("message"))
                .isEqualTo("resource_locked");
        first.call("UNSUBSCRIBE|id:1");
        first.call("SEND|destination:/topic/prices", "local");
        connect().call("SEND|destination:/topic/prices", "remote");
        RawStompClient second = open().connect("|client-id:shop");
        second.call("SUBSCRIBE" + subscription);
        assertThat(second.message().body()).isEqualTo("remote");
        second.call("UNSUBSCRIBE" + subscription);
        assertThat(second.fail("UNSUBSCRIBE" + subscription).header("message"))
                .isEqualTo("not_found");
    }

    @Test
    void browserSeesNeitherScheduledNorExpiredMessages() throws Exception {
        RawStompClient client = connect();
        client.call("SEND|destination:/queue/timed|expires:1000000000000", "expired");
        client.call("SEND|destination:/queue/timed|AMQ_SCHEDULED_DELAY:3600000", "late");
        Conditions.await(
                "the expiry",
                DEADLINE,
                () -> get("/api/v1/messaging/queues/timed").contains("\"ready\":0"));
        client.call("SEND|destination:/queue/timed", "ready");
        client.call("SUBSCRIBE|id:1|destination:/queue/timed|browser:true");
        assertThat(client.message().body()).isEqualTo("ready");
        assertThat(client.message().header("browser")).isEqualTo("end");
        client.call("SEND|destination:/queue/timed|AMQ_SCHEDULED_DELAY:1", "soon");
        client.call("SUBSCRIBE|id:2|destination:/queue/timed");
        assertThat(List.of(client.message(), client.message()))
                .map(Frame::body)
                .containsExactly("ready", "soon");
    }

    @ParameterizedTest
    @CsvSource({"groups, a:b, JMSXGroupID:g", "sole, activemq.exclusive:true, a:b"})
    void oneConsumerGetsAllMessages(String queue, String onSubscribe, String onSend)
            throws Exception {
        RawStompClient client = connect();
        Set<String> served = new HashSet<>();
        for (int id = 0; id < 2; id++) {
            client.call("SUBSCRIBE|id:" + id + "|destination:/queue/" + queue + "|" + onSubscribe);
        }
        for (int i = 0; i < 4; i++) {
            client.call("SEND|destination:/queue/" + queue + "|" + onSend);
            served.add(client.message().header("subscription"));
        }
        assertThat(served).hasSize(1);
    }

    @Test
    void temporaryQueueCanBeSubscribedToAndEndsWithItsConnection() throws Exception {
        RawStompClient client = connect();
        client.call("SUBSCRIBE|id:own|destination:/temp-queue/r");
        client.call("SUBSCRIBE|id:1|destination:/queue/asked");
        client.call("SEND|destination:/queue/asked|reply-to:/temp-queue/r");
        String replyTo = client.message().header("reply-to");
        client.call("SEND|destination:" + replyTo);
        assertThat(client.message().header("subscription")).isEqualTo("own");
        assertThat(connect().fail("SUBSCRIBE|id:1|destination:" + replyTo).header("message"))
                .isEqualTo("resource_locked");
        client.call("DISCONNECT");
        assertThat(connect().fail("SUBSCRIBE|id:1|destination:" + replyTo).header("message"))
                .isEqualTo("not_found");
    }

    @ParameterizedTest
    @CsvSource({
        "SEND, AMQ_SCHEDULED_CRON",
        "SEND, transformation",
        "SEND, priority",
        "SUBSCRIBE, activemq.retroactive",
        "SUBSCRIBE, x-stream-filter",
        "SUBSCRIBE, ack"
    })
    void unsupportedHeaderIsRejectedByName(String command, String header) throws Exception {
        RawStompClient client = connect();
        Frame error = client.fail(command + "|id:1|destination:/topic/t|" + header + ":true");
        assertThat(error.body()).contains(header);
        assertThat(error.header("receipt-id")).isEqualTo("failing");
        assertThatThrownBy(client::read).isInstanceOf(EOFException.class);
    }

    @Test
    void noReceiptFollowsARejectedPersistentMessage() throws Exception {
        RawStompClient client = connect();
        client.call("SEND|destination:/queue/full|x-max-length:1|x-overflow:reject-publish");
        client.write("SEND|destination:/queue/full|persistent:true", "");
        assertThat(client.fail("DISCONNECT").header("message")).isEqualTo("resource_error");
    }

    @Test
    void messageCanBeAckedAfterUnsubscribe() throws Exception {
        RawStompClient client = connect();
        client.call("SUBSCRIBE|id:1|destination:late|ack:client");
        client.call("SEND|destination:late", "acked");
        String ack = client.message().header("ack");
        client.call("UNSUBSCRIBE|id:1");
        client.call("ACK|id:" + ack);
        client.call("SEND|destination:late", "next");
        client.call("DISCONNECT");
        RawStompClient next = connect();
        next.call("SUBSCRIBE|id:1|destination:late");
        assertThat(next.message().body()).isEqualTo("next");
    }

    @Test
    void oversizedMessageGetsAnError() throws Exception {
        RawStompClient client = connect();
        client.write("SEND|destination:/queue/q", "x".repeat(2 << 20));
        assertThat(client.error().body()).contains("1048576");
    }

    @Test
    void framesOfAClosedSocketAreHandledInOrder() throws Exception {
        RawStompClient sender = connect();
        String padding = "x".repeat(10_000);
        for (int i = 0; i < 1000; i++) {
            sender.write("SEND|destination:/queue/hasty|n:" + i, padding);
        }
        sender.close();
        RawStompClient receiver = connect();
        receiver.call("SUBSCRIBE|id:1|destination:/queue/hasty");
        for (int i = 0; i < 1000; i++) {
            assertThat(receiver.message().header("n")).isEqualTo(Integer.toString(i));
        }
    }

    @Test
    @LongTest
    void slowTopicSubscriberIsDisconnectedWithoutDelayingOthers() throws Exception {
        RawStompClient slow = connect();
        RawStompClient fast = connect();
        slow.call("SUBSCRIBE|id:1|destination:/topic/flood");
        fast.call("SUBSCRIBE|id:1|destination:/topic/flood");
        String body = "x".repeat(1 << 20);
        for (int i = 0; i < 50; i++) {
            fast.call("SEND|destination:/topic/flood", body);
            assertThat(fast.message().body().length()).isEqualTo(body.length());
        }
        assertThat(slow.error().header("message")).isEqualTo("resource_error");
    }

    @Test
    @LongTest
    void silentClientGetsHeartbeatsAndIsThenClosed() throws Exception {
        RawStompClient client = open().connect("|heart-beat:1000,1000");
        assertThatThrownBy(client::read).isInstanceOf(EOFException.class);
        assertThat(client.heartbeats).isGreaterThan(2);
    }

    @Test
    void operatorSeesAndClosesAConnection() throws Exception {
        RawStompClient client = open();
        String path =
                "/api/v1/messaging/connections/"
                        + client.tryConnect("|client-id:till").header("session");
        client.call("SUBSCRIBE|id:1|destination:/queue/watched");
        assertThat(get(path)).contains("STOMP 1.2", "till", "watched");
        assertThat(get("/metrics")).contains("mainstay_stomp_subscriptions", "protocol=\"stomp\"");
        TestHttp.call("DELETE", node.httpUrl() + path, "");
        assertThat(client.error().header("message")).isEqualTo("connection_forced");
    }

    @Test
    void amqpPublisherCannotForgeHeaders() throws Exception {
        RawStompClient client = open().connect("|accept-version:1.0");
        client.call("SUBSCRIBE|destination: /queue/mixed");
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost("127.0.0.1");
        factory.setPort(node.amqpPort());
        try (Connection amqp = factory.newConnection()) {
            Map<String, Object> headers =
                    Map.of(
                            "content-length",
                            1,
                            "subscription",
                            "x",
                            "user-id",
                            "root",
                            "n",
                            7L,
                            "note",
                            "a\nb:c");
            amqp.createChannel()
                    .basicPublish(
                            "",
                            "mixed",
                            new AMQP.BasicProperties.Builder().headers(headers).build(),
                            "body".getBytes(UTF_8));
            assertThat(client.message().headers())
                    .containsEntry("content-length", "4")
                    .containsEntry("n", "7")
                    .doesNotContainKeys("subscription", "user-id", "b");
            amqp.createChannel().queueDelete("mixed");
        }
        assertThat(client.error().header("message")).isEqualTo("not_found");
    }

    @Test
    void framesMaySpanWebSocketMessages() throws Exception {
        CompletableFuture<String> transcript = new CompletableFuture<>();
        WebSocket.Listener listener =
                new WebSocket.Listener() {
                    private final StringBuilder text = new StringBuilder();

                    @Override
                    public CompletionStage<?> onText(
                            WebSocket socket, CharSequence part, boolean last) {
                        text.append(part);
                        socket.request(1);
                        return null;
                    }

                    @Override
                    public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
                        transcript.complete(text + "closed " + status);
                        return null;
                    }
                };
        HttpClient http = HttpClient.newHttpClient();
        try {
            WebSocket socket =
                    http.newWebSocketBuilder()
                            .subprotocols("v12.stomp")
                            .buildAsync(
                                    URI.create("ws://127.0.0.1:" + webSocketPort() + "/ws"),
                                    listener)
                            .get(1, TimeUnit.MINUTES);
            socket.sendText("CONN", true)
                    .join()
                    .sendText("ECT\n\n\0DISCONNECT\nreceipt:bye\n\n\0", true)
                    .join();
            assertThat(transcript.get(1, TimeUnit.MINUTES))
                    .containsSubsequence("CONNECTED", "receipt-id:bye", "closed 1000");
        } finally {
            http.shutdownNow();
        }
    }

    /// [#stop] finds internal errors in the log.
    @Test
    void fuzzedSessionsLeaveNothingBehind() throws Exception {
        String[] sessions =
                Stream.of(
                                "SEND|destination:/queue/f|x-max-length:5|priority:1|expiration:9|timestamp:1|reply-to:/temp-queue/f|receipt:1|content-length:1||a~",
                                "SUBSCRIBE|id:1|destination:/topic/f.*||~SEND|destination:/topic/f.a|a\\cb:c|expires:1900000000000||~UNSUBSCRIBE|id:1||~",
                                "SUBSCRIBE|id:1|destination:/queue/f|ack:client|selector:a > 1|prefetch-count:1|x-stream-offset:offset=1||~NACK|id:1@@a@@1||~",
                                "BEGIN|transaction:t||~SEND|transaction:t|destination:/exchange/amq.direct/f|AMQ_SCHEDULED_DELAY:1||~COMMIT|transaction:t||~DISCONNECT|receipt:1||~")
                        .map(
                                frames ->
                                        ("CONNECT|accept-version:1.2||~" + frames)
                                                .replace('|', '\n')
                                                .replace('~', '\0'))
                        .toArray(String[]::new);
        Fuzzer.ofText(sessions)
                .run(
                        200,
                        input -> {
                            try (Socket socket = new Socket("127.0.0.1", port())) {
                                socket.setSoTimeout((int) DEADLINE.toMillis());
                                socket.getOutputStream().write(input);
                                socket.shutdownOutput();
                                socket.getInputStream().readAllBytes();
                            }
                        });
        Conditions.await(
                "all connections to close",
                DEADLINE,
                () -> !get("/api/v1/messaging/connections").contains("STOMP"));
        Conditions.await(
                "no subscriptions",
                DEADLINE,
                () ->
                        get("/metrics")
                                .lines()
                                .anyMatch(
                                        line ->
                                                line.matches(
                                                        "mainstay_stomp_subscriptions\\S* 0(\\.0)?")));
    }

    @ParameterizedTest
    @CsvSource({
        "Origin: http://localhost:1, CONNECTED",
        "Origin: http://localhost:3000, CONNECTED",
        "Origin: http://localhost:4000, ERROR",
        "Origin: http://localhost:1|User-Agent: Mozilla/5.0, ERROR",
        "Origin: https://app.example, ERROR",
        "Origin: null, ERROR",
        "X-Forwarded-For: 192.0.2.1, ERROR"
    })
    void webPagesAndProxiedClientsAreNotGuests(String header, String response) throws Exception {
        try (RawStompClient client = new RawStompClient(webSocketPort())) {
            assertThat(client.tryWebSocketConnect("|" + header, "|login:guest|passcode:guest"))
                    .isEqualTo(response);
        }
    }

    @Test
    void globalMetricsCountByProtocol() throws Exception {
        RawStompClient client = connect();
        client.call("SUBSCRIBE|id:1|destination:counted|ack:client|x-queue-type:quorum");
        client.call("SEND|destination:counted");
        client.call("ACK|id:" + client.message().header("ack"));
        String quorum = ",queue_type=\"rabbit_quorum_queue\"} ";
        assertThat(rabbitMetrics())
                .contains(
                        "delivered_total{protocol=\"stomp\"" + quorum + 1,
                        "acknowledged_total{protocol=\"stomp\"" + quorum + 1,
                        "delivered_total{protocol=\"amqp091\"" + quorum + 0)
                .containsPattern("received_total\\{protocol=\"stomp\"} [1-9]")
                .containsPattern("global_consumers\\{protocol=\"stomp\"} [1-9]");
    }

    private static String rabbitMetrics() throws Exception {
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://127.0.0.1:" + node.managementPort() + "/metrics"))
                        .header(
                                "Authorization",
                                "Basic "
                                        + Base64.getEncoder()
                                                .encodeToString("guest:guest".getBytes(UTF_8)))
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
        }
    }
}
