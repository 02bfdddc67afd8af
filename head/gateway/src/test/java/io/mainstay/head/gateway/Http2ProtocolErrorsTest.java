package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/// Sends invalid HTTP/2 requests frame by frame. The stream must end with the error code from RFC
/// 9113, and no service may receive them as complete requests.
class Http2ProtocolErrorsTest {

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    private static final int PROTOCOL_ERROR = 1;
    private static final int STREAM_CLOSED = 5;

    /// Used in place of an error code when the stream received a response.
    private static final int RESPONDED = -1;

    private static final String[] POST = {":method", "POST", ":scheme", "http", ":path", "/x"};

    @TempDir Path directory;
    private GatewayFixture gateway;
    private ScriptedService service;
    private Socket socket;
    private DataOutputStream out;
    private DataInputStream in;
    private int receivedBodyBytes;

    @BeforeEach
    void open() throws IOException {
        gateway = new GatewayFixture(directory);
        service =
                new ScriptedService(
                        (_, _, _, to) -> {
                            ScriptedService.write(
                                    to, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nfine");
                            return true;
                        });
        gateway.route("x", service.url(), "Path=/x");
        socket = gateway.connect();
        out = new DataOutputStream(socket.getOutputStream());
        in = new DataInputStream(socket.getInputStream());
        // Byte by byte.
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        frame(SETTINGS, 0, 0, new byte[0]);
    }

    @AfterEach
    void close() throws IOException {
        socket.close();
        gateway.close();
        service.close();
    }

    private void frame(int type, int flags, int stream, byte[] payload) throws IOException {
        out.writeByte(payload.length >> 16);
        out.writeShort(payload.length);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
        out.flush();
    }

    /// @param fields alternating names and values; `:authority` is added to request headers
    private void headers(int flags, int stream, String... fields) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        for (int i = 0; i < fields.length; i += 2) {
            block.write(0);
            literal(block, fields[i]);
            literal(block, fields[i + 1]);
        }
        frame(HEADERS, flags | END_HEADERS, stream, block.toByteArray());
    }

    private static void literal(ByteArrayOutputStream to, String text) {
        to.write(text.length());
        to.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    /// @return the error code that ended the stream, or [#RESPONDED]
    private int awaitStreamEnd(int stream) throws IOException {
        while (true) {
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            int of = in.readInt();
            byte[] payload = in.readNBytes(length);
            receivedBodyBytes += type == DATA ? length : 0;
            if (of == stream && type == RESET) {
                return payload[3];
            }
            if (of == stream && type <= HEADERS && (flags & END_STREAM) != 0) {
                return RESPONDED;
            }
        }
    }

    @Test
    void methodSchemeAndPathAreRequired() throws IOException {
        headers(END_STREAM, 1, ":scheme", "http", ":path", "/x", ":authority", "a");
        assertThat(awaitStreamEnd(1)).isEqualTo(PROTOCOL_ERROR);
        headers(END_STREAM, 3, ":method", "GET", ":path", "/x", ":authority", "a");
        assertThat(awaitStreamEnd(3)).isEqualTo(PROTOCOL_ERROR);
        headers(END_STREAM, 5, ":method", "GET", ":scheme", "http", ":authority", "a");
        assertThat(awaitStreamEnd(5)).isEqualTo(PROTOCOL_ERROR);
        assertThat(service.heads()).isEmpty();
        headers(END_STREAM, 7, ":method", "GET", ":scheme", "http", ":path", "/x", "host", "a");
        assertThat(awaitStreamEnd(7)).isEqualTo(RESPONDED);
    }

    @Test
    void bodyLengthMustMatchContentLength() throws IOException {
        String[] head = {
            ":method", "POST", ":scheme", "http", ":path", "/x", "host", "a", "content-length", "9"
        };
        headers(0, 1, head);
        frame(DATA, END_STREAM, 1, new byte[8]);
        assertThat(awaitStreamEnd(1)).isEqualTo(PROTOCOL_ERROR);
        headers(END_STREAM, 3, head);
        assertThat(awaitStreamEnd(3)).isEqualTo(PROTOCOL_ERROR);
        headers(0, 5, head);
        frame(DATA, END_STREAM, 5, new byte[9]);
        assertThat(awaitStreamEnd(5)).isEqualTo(RESPONDED);
    }

    @Test
    void trailersEndARequestAndNeverStartOne() throws IOException {
        headers(0, 1, with("host", "a"));
        headers(0, 1, "more", "1");
        assertThat(awaitStreamEnd(1)).isEqualTo(PROTOCOL_ERROR);
        headers(0, 3, with("host", "a"));
        headers(END_STREAM, 3, ":method", "GET");
        assertThat(awaitStreamEnd(3)).isEqualTo(PROTOCOL_ERROR);
        headers(0, 5, with("host", "a"));
        headers(END_STREAM, 5, "more", "1");
        assertThat(awaitStreamEnd(5)).isEqualTo(RESPONDED);

        // No route needs the body, so the response is sent before it arrives.
        headers(0, 7, ":method", "POST", ":scheme", "http", ":path", "/none", "host", "a");
        assertThat(awaitStreamEnd(7)).isEqualTo(RESPONDED);
        headers(END_STREAM, 7, "more", "1");
        headers(END_STREAM, 9, with("host", "a"));
        assertThat(awaitStreamEnd(9)).isEqualTo(RESPONDED);
    }

    private static String[] with(String name, String value) {
        String[] all = java.util.Arrays.copyOf(POST, POST.length + 2);
        all[POST.length] = name;
        all[POST.length + 1] = value;
        return all;
    }

    @Test
    void framesAfterEndOfStreamAreRejected() throws IOException {
        headers(END_STREAM, 1, with("host", "a"));
        frame(DATA, END_STREAM, 1, new byte[1]);
        // The response may have arrived first.
        assertThat(awaitStreamEnd(1)).isIn(STREAM_CLOSED, RESPONDED);
        headers(END_STREAM, 3, with("host", "a"));
        assertThat(awaitStreamEnd(3)).isEqualTo(RESPONDED);
    }

    @Test
    void requestsThatAreAmbiguousInHttp1AreNotForwarded() throws IOException {
        String[][] odd = {
            {":path", "/x", "transfer-encoding", "chunked"},
            {":path", "/x", "connection", "close"},
            {":path", "/x", "x-a", "b\r\nx-c: d"},
            {":path", "/x", "x-a\r\nx-c", "d"},
            {":path", "/x", "x-a: b", "c"},
            {":path", "/x", "x-a", "b\nc"},
            {":path", "/x", "content-length", "1, 2"},
            {":path", "/x", "content-length", "-1"},
            {":path", "/x HTTP/1.1\r\nHost: b\r\n\r\nGET /x", "x-a", "b"},
            {":path", "/x/../x", "x-a", "b"},
            {":path", "http://b/x", "x-a", "b"}
        };
        int stream = 1;
        for (String[] one : odd) {
            headers(
                    END_STREAM,
                    stream,
                    ":method",
                    "GET",
                    ":scheme",
                    "http",
                    one[0],
                    one[1],
                    "host",
                    "a",
                    one[2],
                    one[3]);
            assertThat(awaitStreamEnd(stream))
                    .as(one[1] + " " + one[2])
                    .isIn(PROTOCOL_ERROR, RESPONDED);
            stream += 2;
        }
        assertThat(service.heads()).isEmpty();
        headers(END_STREAM, stream, with("host", "a"));
        assertThat(awaitStreamEnd(stream)).isEqualTo(RESPONDED);
        assertThat(service.heads()).hasSize(1);
    }

    @Test
    void responseToHeadHasNoBody() throws IOException {
        headers(END_STREAM, 1, ":method", "HEAD", ":scheme", "http", ":path", "/none", "host", "a");
        assertThat(awaitStreamEnd(1)).isEqualTo(RESPONDED);
        assertThat(receivedBodyBytes).isZero();
        headers(END_STREAM, 3, ":method", "GET", ":scheme", "http", ":path", "/none", "host", "a");
        assertThat(awaitStreamEnd(3)).isEqualTo(RESPONDED);
        assertThat(receivedBodyBytes).isPositive();
    }
}
