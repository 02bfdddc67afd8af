package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Random;

/// Sends malformed input at the byte level and checks the server's responses.
class AmqpMalformedInputTest {

    private static final byte[] PROTOCOL_HEADER = {'A', 'M', 'Q', 'P', 0, 0, 9, 1};
    private static final int CHANNEL_OPEN_OK = (20 << 16) | 11;
    private static final int CHANNEL_CLOSE = (20 << 16) | 40;
    private static final int CONNECTION_CLOSE = (10 << 16) | 50;

    private AmqpFixture fixture;

    @BeforeEach
    void start() throws Exception {
        fixture = new AmqpFixture(new FakeMessaging());
    }

    @AfterEach
    void stop() {
        fixture.close();
    }

    private RawAmqpClient open() throws Exception {
        RawAmqpClient client = RawAmqpClient.open(fixture.head.port());
        client.method(1, 20, 10, ByteBuffer.allocate(1));
        assertThat(client.read().method()).isEqualTo(CHANNEL_OPEN_OK);
        return client;
    }

    private static void publish(RawAmqpClient client) throws Exception {
        // reserved, exchange "", key "q", no bits
        client.method(1, 60, 40, ByteBuffer.wrap(new byte[] {0, 0, 0, 1, 'q', 0}));
    }

    private static byte[] header(int classId, long size) {
        return ByteBuffer.allocate(14)
                .putShort((short) classId)
                .putShort((short) 0)
                .putLong(size)
                .array();
    }

    @Test
    void otherProtocolsReceiveTheAmqpHeaderAndAreDisconnected() throws Exception {
        for (byte[] first :
                new byte[][] {
                    {'A', 'M', 'Q', 'P', 0, 1, 0, 0},
                    {'A', 'M', 'Q', 'P', 3, 1, 0, 0},
                    "GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII),
                    {0x16, 0x03, 0x01, 0x02, 0x00, 0x01}
                }) {
            try (RawAmqpClient client = new RawAmqpClient(fixture.head.port())) {
                client.raw(first);
                assertThat(client.readBytes(8)).isEqualTo(PROTOCOL_HEADER);
                assertThat(client.isClosedByServer()).isTrue();
            }
        }
    }

    @Test
    void legacyProtocolHeaderIsAccepted() throws Exception {
        try (RawAmqpClient client = new RawAmqpClient(fixture.head.port())) {
            client.header(1, 1, 0, 9);
            assertThat(client.read().method()).isEqualTo((10 << 16) | 10);
        }
    }

    @Test
    void loginFailureIsReportedToClientsWithTheCapability() throws Exception {
        try (RawAmqpClient client = new RawAmqpClient(fixture.head.port())) {
            client.header(0, 0, 9, 1);
            client.read();
            client.login("guest", "wrong", true);
            assertThat(client.read().close())
                    .isEqualTo(
                            "403 ACCESS_REFUSED - Login was refused using authentication mechanism PLAIN. For details see the broker logfile.");
        }
        try (RawAmqpClient client = new RawAmqpClient(fixture.head.port())) {
            client.header(0, 0, 9, 1);
            client.read();
            client.login("somebody", "guest", false);
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void tuningOutsideTheLimitsIsRejected() throws Exception {
        assertTuningRejected(
                0, 131_072, "530 NOT_ALLOWED - negotiated channel_max = 0 (no limit) is higher");
        assertTuningRejected(
                4000, 131_072, "530 NOT_ALLOWED - negotiated channel_max = 4000 is higher");
        assertTuningRejected(
                100, 0, "530 NOT_ALLOWED - negotiated frame_max = 0 (no limit) is higher");
        assertTuningRejected(
                100, 4095, "530 NOT_ALLOWED - negotiated frame_max = 4095 is lower than");
        assertTuningRejected(
                100, 200_000, "530 NOT_ALLOWED - negotiated frame_max = 200000 is higher");
    }

    private void assertTuningRejected(int channels, int frame, String message) throws Exception {
        try (RawAmqpClient client = new RawAmqpClient(fixture.head.port())) {
            client.header(0, 0, 9, 1);
            client.read();
            client.login("guest", "guest", true);
            client.read();
            client.method(
                    0, 10, 31, ByteBuffer.allocate(8).putShort((short) channels).putInt(frame));
            assertThat(client.read().close()).startsWith(message);
        }
    }

    private void assertConnectionClosed(RawAmqpClient client, String message) throws Exception {
        RawAmqpClient.Frame frame = client.read();
        assertThat(frame.method()).isEqualTo(CONNECTION_CLOSE);
        assertThat(frame.close()).startsWith(message);
        client.method(0, 10, 51, ByteBuffer.allocate(0));
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void malformedFramesCloseTheConnection() throws Exception {
        try (RawAmqpClient client = open()) {
            client.raw((byte) 1, (byte) 0, (byte) 1, (byte) 0x7f, (byte) 0xff, (byte) 0, (byte) 0);
            assertConnectionClosed(client, "501 FRAME_ERROR - type 1, channel 1: frame too large");
        }
        try (RawAmqpClient client = open()) {
            client.raw(
                    (byte) 1, (byte) 0, (byte) 1, (byte) 0, (byte) 0, (byte) 0, (byte) 0, (byte) 7);
            assertConnectionClosed(
                    client, "501 FRAME_ERROR - type 1, channel 1: invalid frame end marker 0x07");
        }
        try (RawAmqpClient client = open()) {
            client.frame(5, 0, new byte[0]);
            assertConnectionClosed(
                    client, "501 FRAME_ERROR - type 5, channel 0: unknown frame type");
        }
        try (RawAmqpClient client = open()) {
            client.frame(8, 1, new byte[0]);
            assertConnectionClosed(client, "505 UNEXPECTED_FRAME - heartbeat on channel 1");
        }
    }

    @Test
    void framesInTheWrongOrderCloseTheConnection() throws Exception {
        try (RawAmqpClient client = open()) {
            publish(client);
            publish(client);
            assertConnectionClosed(
                    client, "505 UNEXPECTED_FRAME - expected content header for class 60");
        }
        try (RawAmqpClient client = open()) {
            client.frame(3, 1, new byte[1]);
            assertConnectionClosed(
                    client, "505 UNEXPECTED_FRAME - expected method frame, got content body");
        }
        try (RawAmqpClient client = open()) {
            publish(client);
            client.frame(2, 1, header(50, 3));
            assertConnectionClosed(
                    client,
                    "505 UNEXPECTED_FRAME - expected content header for class 60, got one for class 50");
        }
        try (RawAmqpClient client = open()) {
            publish(client);
            client.frame(2, 1, header(60, 3));
            publish(client);
            assertConnectionClosed(client, "505 UNEXPECTED_FRAME - expected content body");
        }
        try (RawAmqpClient client = open()) {
            publish(client);
            client.frame(2, 1, header(60, 3));
            client.frame(3, 1, new byte[4]);
            assertConnectionClosed(
                    client,
                    "505 UNEXPECTED_FRAME - content body exceeds the size declared in its header by 1 bytes");
        }
    }

    @Test
    void undecodablePayloadsCloseTheConnection() throws Exception {
        try (RawAmqpClient client = open()) {
            client.frame(1, 1, new byte[3]);
            assertConnectionClosed(client, "502 SYNTAX_ERROR - method frame too short: 3 bytes");
        }
        try (RawAmqpClient client = open()) {
            client.method(
                    1,
                    50,
                    10,
                    ByteBuffer.wrap(HexFormat.of().parseHex("0000" + "0171" + "00" + "7fffffff")));
            assertConnectionClosed(
                    client,
                    "502 SYNTAX_ERROR - method 50.10: a field table declares 2147483647 bytes");
        }
        try (RawAmqpClient client = open()) {
            client.method(1, 77, 10, ByteBuffer.allocate(0));
            assertConnectionClosed(client, "503 COMMAND_INVALID - unknown method 77.10");
        }
        try (RawAmqpClient client = open()) {
            client.method(9, 60, 10, ByteBuffer.allocate(7));
            assertConnectionClosed(client, "504 CHANNEL_ERROR - expected 'channel.open'");
        }
        try (RawAmqpClient client = open()) {
            client.method(1, 20, 10, ByteBuffer.allocate(1));
            assertConnectionClosed(client, "504 CHANNEL_ERROR - second 'channel.open' seen");
        }
    }

    @Test
    void aMessageThatIsTooLargeClosesItsChannelOnly() throws Exception {
        try (RawAmqpClient client = open()) {
            publish(client);
            client.frame(2, 1, header(60, AmqpFixture.MESSAGE_MAX_BYTES + 1));
            client.frame(3, 1, new byte[1000]);
            RawAmqpClient.Frame close = client.read();
            assertThat(close.method()).isEqualTo(CHANNEL_CLOSE);
            assertThat(close.close())
                    .isEqualTo(
                            "406 PRECONDITION_FAILED - message size 1048577 is larger than configured max size 1048576");
            client.frame(3, 1, new byte[1000]);
            client.method(1, 20, 41, ByteBuffer.allocate(0));
            client.method(1, 20, 10, ByteBuffer.allocate(1));
            assertThat(client.read().method()).isEqualTo(CHANNEL_OPEN_OK);
        }
    }

    /// Sends seeded mutations of stock client frames. The server must respond or close, and then
    /// serve the next client.
    @Test
    void mutatedFramesDoNotBreakTheListener() throws Exception {
        byte[][] corpus = AmqpFrameCorpus.frames();
        for (int seed = 0; seed < 150; seed++) {
            Random random = new Random(seed);
            try (RawAmqpClient client = open()) {
                for (int n = 0; n < 20; n++) {
                    byte[] frame = corpus[random.nextInt(corpus.length)].clone();
                    for (int i = random.nextInt(3); i > 0; i--) {
                        // Usually keep the length valid, so that argument decoding is reached.
                        int at = random.nextInt(8) == 0 ? 0 : Math.min(7, frame.length - 1);
                        frame[at + random.nextInt(frame.length - at)] = (byte) random.nextInt();
                    }
                    client.raw(frame);
                }
            } catch (java.io.IOException closed) {
                // The server may close the connection at any byte.
            }
        }
        try (RawAmqpClient client = open()) {
            client.method(1, 20, 40, ByteBuffer.allocate(7));
            assertThat(client.read().method()).isEqualTo((20 << 16) | 41);
        }
        org.awaitility.Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(() -> fixture.head.connections() == 0);
    }
}
