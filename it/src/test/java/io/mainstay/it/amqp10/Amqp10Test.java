package io.mainstay.it.amqp10;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.Fuzzer;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.tools.TestTools;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Header;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transactions.Declare;
import org.apache.qpid.protonj2.types.transactions.Discharge;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.End;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Runs all AMQP 1.0 cases against one node in its own process.
class Amqp10Test {

    private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = NodeProcess.start(directory, "amqp.message-max-bytes=2MiB");
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Nested
    class QpidJms extends QpidJmsCases {
        @Override
        int port() {
            return node.amqpPort();
        }
    }

    @Nested
    class RabbitMqClients extends RabbitMqClientCases {
        @Override
        int port() {
            return node.amqpPort();
        }
    }

    @Nested
    class Frames extends Amqp10FrameCases {
        @Override
        int port() {
            return node.amqpPort();
        }
    }

    @Test
    void connectionsAreListedWithTheirProtocol() throws Exception {
        try (RawAmqp10Client _ = RawAmqp10Client.open(node.amqpPort(), 0)) {
            assertThat(TestHttp.get(node.httpUrl() + "/api/v1/messaging/connections").body())
                    .contains("AMQP 1-0");
            assertThat(TestHttp.get(node.httpUrl() + "/metrics").body())
                    .containsPattern(
                            "mainstay_protocol_connections\\{.*protocol=\"amqp10\".*} [1-9]");
        }
    }

    @Test
    @LongTest
    void pythonClientWorks(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("python.log");
        Path script = Path.of(getClass().getResource("/amqp10/proton_client.py").toURI());
        Process python =
                new ProcessBuilder(
                                TestTools.requirePython("proton", "pika"),
                                script.toString(),
                                Integer.toString(node.amqpPort()))
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        try {
            boolean passed =
                    python.waitFor(RawAmqp10Client.TIMEOUT_MS, TimeUnit.MILLISECONDS)
                            && python.exitValue() == 0;
            assertThat(passed).as("%s", Files.readString(log)).isTrue();
        } finally {
            python.destroyForcibly();
        }
    }

    @Test
    void mutatedConversationsCauseNoInternalError() throws Exception {
        byte[] login = RawAmqp10Client.login(0);
        Fuzzer.of(login).run(20, Amqp10Test::converse);
        Binary transaction = new Binary(new byte[Long.BYTES]);
        TransactionalState accepted =
                new TransactionalState().setTxnId(transaction).setOutcome(Accepted.getInstance());
        Object[][] frames = {
            {RawAmqp10Client.sender(0, new Target().setAddress("fuzz"))},
            {
                RawAmqp10Client.transfer(0, 0),
                new Header().setTimeToLive(9000),
                new Properties().setReplyTo("r"),
                new AmqpValue<>("m")
            },
            {
                RawAmqp10Client.receiver(
                        1,
                        new Source()
                                .setAddress("fuzz")
                                .setFilter(
                                        Map.of(
                                                Symbol.valueOf("s"),
                                                new UnknownDescribedType(
                                                        UnsignedLong.valueOf(0x468C_00000004L),
                                                        "a IS NULL"))))
            },
            {RawAmqp10Client.flow(0, 100).setHandle(1).setLinkCredit(5).setDrain(true)},
            {RawAmqp10Client.sender(2, new Coordinator())},
            {RawAmqp10Client.transfer(2, 1), new AmqpValue<>(new Declare())},
            {RawAmqp10Client.transfer(0, 2).setState(accepted), new Data(new byte[3])},
            {RawAmqp10Client.sender(3, new Target().setAddress("/management")).setName("pair")},
            {RawAmqp10Client.receiver(4, new Source().setAddress("/management")).setName("pair")},
            {RawAmqp10Client.flow(0, 100).setHandle(4).setLinkCredit(5)},
            {
                RawAmqp10Client.transfer(3, 3),
                new Properties().setMessageId("1").setSubject("PUT").setTo("/queues/fuzz2"),
                new AmqpValue<>(Map.of("arguments", Map.of("x-max-length", 5)))
            },
            {RawAmqp10Client.disposition(0, 3, accepted)},
            {
                RawAmqp10Client.transfer(2, 4),
                new AmqpValue<>(new Discharge().setTxnId(transaction))
            },
            {new Detach().setHandle(1).setClosed(true)},
            {new End()},
            {new Close()}
        };
        for (Object[] mutated : Arrays.copyOf(frames, frames.length - 1)) {
            Fuzzer.of(RawAmqp10Client.encode(mutated))
                    .run(
                            10,
                            body -> {
                                ByteArrayOutputStream bytes = new ByteArrayOutputStream();

                                for (Object[] frame : frames) {
                                    bytes.write(
                                            RawAmqp10Client.frame(
                                                    0,
                                                    frame == mutated
                                                            ? body
                                                            : RawAmqp10Client.encode(frame)));
                                }
                                try (RawAmqp10Client client =
                                        RawAmqp10Client.open(node.amqpPort(), 0)) {
                                    client.write(bytes.toByteArray());
                                    client.skipToClose();
                                }
                            });
        }
        Conditions.await(
                "all connections to be released",
                Duration.ofMinutes(1),
                () ->
                        !TestHttp.get(node.httpUrl() + "/api/v1/messaging/connections")
                                .body()
                                .contains("AMQP 1-0"));
        assertThat(node.process().log()).doesNotContain("ERROR", "Exception");
    }

    private static void converse(byte[] bytes) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", node.amqpPort())) {
            socket.setSoTimeout(RawAmqp10Client.TIMEOUT_MS);
            socket.getOutputStream().write(bytes);
            socket.shutdownOutput();
            socket.getInputStream().readAllBytes();
        } catch (SocketException reset) {
            // The node may close the socket before it has read everything.
        }
    }
}
