package io.mainstay.it.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.it.HeadlessBrowser;
import io.mainstay.it.NodeJsProgram;
import io.mainstay.it.stomp.RawStompClient.Frame;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The behaviour that Mainstay and RabbitMQ share.
abstract class StompCases {
    private static final int RELAY_PORT = ReservedPorts.reserve();
    static final String RELAY_ORIGIN = "http://127.0.0.1:" + RELAY_PORT;
    static final Duration DEADLINE = Duration.ofMinutes(1);

    private final List<RawStompClient> clients = new ArrayList<>();

    abstract int port();

    abstract int webSocketPort();

    RawStompClient open() throws IOException {
        clients.add(new RawStompClient(port()));
        return clients.getLast();
    }

    RawStompClient connect() throws IOException {
        return open().connect("");
    }

    @AfterEach
    void closeClients() throws IOException {
        for (RawStompClient client : clients) {
            client.close();
        }
    }

    @Test
    void versionAndHeartbeatsAreNegotiated() throws Exception {
        assertThat(open().tryConnect("|accept-version:1.0,1.1|host:/|heart-beat:10,7000").headers())
                .containsEntry("version", "1.1")
                .containsEntry("heart-beat", "7000,1000")
                .containsKeys("session", "server");
        assertThat(open().tryConnect("|accept-version:2.0").header("version"))
                .isEqualTo("1.0,1.1,1.2");
        assertThat(open().tryConnect("|login:guest|passcode:wrong").header("message"))
                .isEqualTo("Bad CONNECT");
        assertThat(open().tryConnect("|host:missing").header("message")).isEqualTo("Bad CONNECT");
        open().fail("SEND|destination:/queue/early");
    }

    @Test
    void headersAndBodySurvive() throws Exception {
        String headers =
                "destination:/queue/a%2Fb|content-length:3|content-type:a/b|content-encoding:x|persistent:true|priority:3|correlation-id:c|reply-to:/queue/r|expiration:600000|amqp-message-id:m|timestamp:17|type:t|user-id:guest|app-id:p|a\\cb:\\n\\\\ é😀|empty:|x-correlation-id:own|expires:3600";
        RawStompClient client = connect();
        client.write("SEND|" + headers + "|type:repeated", "a\0b");
        client.call("SUBSCRIBE|id:s|destination:/queue/a%2Fb");
        Frame message = client.message();
        assertThat(message.body()).isEqualTo("a\0b");
        assertThat(message.headers().remove("message-id")).isNotEmpty();
        assertThat(message.headers().entrySet())
                .map(each -> each.getKey() + ":" + each.getValue())
                .containsExactlyInAnyOrder(
                        (headers + "|subscription:s|redelivered:false").split("\\|"));
    }

    @ParameterizedTest
    @CsvSource({
        "/topic/t.*, auto, /topic/t.a",
        "/topic/t.#, client, /topic/t.a.b",
        "/exchange/amq.direct/k, auto, /exchange/amq.direct/k",
        "/exchange/amq.fanout, client, /exchange/amq.fanout"
    })
    void everySubscriberGetsACopyUntilItUnsubscribes(String pattern, String ack, String destination)
            throws Exception {
        RawStompClient client = connect();
        for (String id : List.of("1", "2")) {
            client.call("SUBSCRIBE|id:" + id + "|ack:" + ack + "|destination:" + pattern);
        }
        client.call("SEND|destination:/topic/other", "other");
        client.call("SEND|destination:" + destination, "first");
        assertThat(List.of(client.message(), client.message()))
                .map(each -> each.header("subscription") + each.header("destination"))
                .containsExactlyInAnyOrder(1 + destination, 2 + destination);
        client.call("UNSUBSCRIBE|id:1");
        for (int i = 0; i < 2; i++) {
            // RabbitMQ drops a connection that awaits a receipt right after the UNSUBSCRIBE.
            connect().write("SEND|destination:" + destination, "later");
            assertThat(client.message().header("subscription")).isEqualTo("2");
        }
    }

    @ParameterizedTest
    @CsvSource({"client, c", "client-individual, a"})
    void unackedMessagesAreRedelivered(String mode, String firstLeft) throws Exception {
        String queue = "|destination:/queue/" + mode;
        RawStompClient client = connect();
        client.call("SUBSCRIBE|id:1|ack:" + mode + queue);
        List<Frame> received = new ArrayList<>();
        for (String body : List.of("a", "b", "c")) {
            client.call("SEND" + queue, body);
            received.add(client.message());
        }
        client.call("ACK|id:" + received.get(1).header("ack"));
        client.close();
        RawStompClient next = connect();
        next.call("SUBSCRIBE|id:1" + queue);
        Frame again = next.message();
        assertThat(again.body()).isEqualTo(firstLeft);
        assertThat(again.header("redelivered")).isEqualTo("true");
    }

    @Test
    void nackRequeuesOrDeadLettersWithinThePrefetch() throws Exception {
        RawStompClient client = connect();
        RawStompClient dead = connect();
        dead.call("SUBSCRIBE|id:1|destination:/queue/dead");
        client.call(
                "SUBSCRIBE|id:1|destination:/queue/nacks|ack:client|prefetch-count:1|x-dead-letter-exchange:|x-dead-letter-routing-key:dead");
        client.call("SEND|destination:/amq/queue/nacks", "a");
        client.call("SEND|destination:/amq/queue/nacks", "b");
        Frame first = client.message();
        client.call("NACK|requeue:false|id:" + first.header("ack"));
        assertThat(dead.message().body()).isEqualTo("a");
        client.call("NACK|id:" + client.message().header("ack"));
        assertThat(client.message().body()).isEqualTo("b");
        client.write("ACK|id:" + first.header("ack"), "");
        assertThat(client.error().header("message")).isEqualTo("precondition_failed");
    }

    @Test
    void transactionsCoverSendsAndAcks() throws Exception {
        RawStompClient client = connect();
        client.call("SUBSCRIBE|id:1|destination:/queue/tx|ack:client|prefetch-count:1");
        client.call("SEND|destination:/queue/tx", "request");
        String ack = client.message().header("ack");
        for (String end : List.of("ABORT", "COMMIT")) {
            client.call("BEGIN|transaction:t");
            client.write("ACK|transaction:t|id:" + ack, "");
            client.write("SEND|transaction:t|destination:/queue/tx", end);
            client.call(end + "|transaction:t");
        }
        assertThat(client.message().body()).isEqualTo("COMMIT");
    }

    @Test
    void durableSubscriptionKeepsMessagesInAQueueWithADerivedName() throws Exception {
        String subscription = "|id:d|destination:/topic/news|durable:true|auto-delete:false";
        String queue = "|destination:/amq/queue/stomp-subscription-AJdcCeWmF8H8jLaesA9qfg";
        RawStompClient first = connect();
        first.call("SUBSCRIBE" + subscription);
        first.call("UNSUBSCRIBE|id:d");
        first.call("SEND|destination:/topic/news", "kept");
        first.call("SEND" + queue, "by name");
        RawStompClient second = connect();
        second.call("SUBSCRIBE" + subscription);
        assertThat(List.of(second.message(), second.message()))
                .map(Frame::body)
                .containsExactly("kept", "by name");
        second.call("UNSUBSCRIBE" + subscription);
        assertThat(second.fail("SUBSCRIBE|id:1" + queue).header("message")).isEqualTo("not_found");
    }

    @Test
    void replyReachesATemporaryQueue() throws Exception {
        RawStompClient server = connect();
        RawStompClient caller = connect();
        server.call("SUBSCRIBE|id:1|destination:/queue/rpc");
        caller.call("SEND|destination:rpc|reply-to:/temp-queue/r");
        String replyTo = server.message().header("reply-to");
        assertThat(replyTo).startsWith("/reply-queue/amq.gen-");
        server.call("SEND|destination:" + replyTo, "pong");
        assertThat(caller.message().header("subscription")).isEqualTo("/temp-queue/r");
    }

    @Test
    void streamIsReadFromAnOffset() throws Exception {
        RawStompClient client = connect();
        client.call("SEND|destination:/queue/log|x-queue-type:stream", "a");
        client.call("SEND|destination:/amq/queue/log", "b");
        client.call(
                "SUBSCRIBE|id:1|destination:/amq/queue/log|ack:client|prefetch-count:9|x-stream-offset:offset=1");
        Frame message = client.message();
        assertThat(message.body() + message.header("x-stream-offset")).isEqualTo("b1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SEND",
                "SEND|destination:/unknown/x",
                "SEND|destination:/queue/",
                "SEND|destination:/exchange/missing/k",
                "SEND|destination:/queue/q|message-id:1",
                "SEND|destination:/queue/q|user-id:other",
                "SEND|destination:/queue/q|transaction:none",
                "SUBSCRIBE|id:1|destination:/exchange/missing/k",
                "SUBSCRIBE|destination:/topic/t|durable:true",
                "UNSUBSCRIBE|id:none",
                "ACK|id:none",
                "COMMIT|transaction:none",
                "HELLO"
            })
    void invalidFrameGetsAnError(String frame) throws Exception {
        RawStompClient client = connect();
        client.write(frame, "");
        assertThat(client.error().body()).isNotEmpty();
    }

    @Test
    void pythonClientWorksInEveryVersion(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("python.log");
        Path script = Path.of(StompCases.class.getResource("/stomp/client.py").toURI());
        Process python =
                new ProcessBuilder(
                                TestTools.requirePython("stomp"),
                                script.toString(),
                                Integer.toString(port()))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            assertThat(python.waitFor(1, TimeUnit.MINUTES)).isTrue();
        } finally {
            python.destroyForcibly();
        }
        assertThat(Files.readAllLines(log))
                .contains(
                        "1.0 committed red false",
                        "1.1 committed red true",
                        "1.2 committed red true");
    }

    @Test
    @LongTest
    void browserWorksDirectlyAndThroughSpringsRelay(@TempDir Path directory) throws Exception {
        NodeJsProgram.install(ExamplePaths.stompJs(), directory);
        String page = RELAY_ORIGIN + "/";
        Process spring =
                new ProcessBuilder(
                                JavaProcess.sameJava().toString(),
                                NodeProcess.C1_ONLY_FLAG,
                                "-cp",
                                JavaProcess.classpathOf(ExamplePaths.springStomp()),
                                "io.mainstay.peer.stomp.RelayApplication",
                                "--server.address=127.0.0.1",
                                "--server.port=" + RELAY_PORT,
                                "--relay.port=" + port())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("spring.log").toFile())
                        .start();
        try (HeadlessBrowser browser = HeadlessBrowser.open()) {
            Conditions.await(
                    "the relay", DEADLINE, () -> TestHttp.get(page).body().equals("connected"));
            browser.navigate(page);
            browser.script(
                    Files.readString(
                            directory.resolve(
                                    "node_modules/@stomp/stompjs/bundles/stomp.umd.min.js")));
            assertThat(
                            browser.script(
                                    Files.readString(directory.resolve("client.js"))
                                            + "return run(arguments[0]);",
                                    "ws://127.0.0.1:" + webSocketPort() + "/ws"))
                    .isEqualTo(
                            List.of(
                                    "/topic/shouts héllo!",
                                    "/topic/shouts héllo!",
                                    "/user/queue/whispers psst...",
                                    "/queue/from-browser direct"));
        } finally {
            spring.destroyForcibly();
        }
        checkUserQueue("whispers-user");
    }

    /// Checks the queue that Spring has left behind for a user destination.
    void checkUserQueue(String prefix) throws Exception {}
}
