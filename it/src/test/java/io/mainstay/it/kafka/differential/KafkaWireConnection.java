package io.mainstay.it.kafka.differential;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;
import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;

/// A blocking connection to a broker or node on loopback. Reconnects after the server closes it.
final class KafkaWireConnection implements Closeable {

    static final String USER = "root";
    static final String PASSWORD = "a long secret";

    private static final int TIMEOUT_MS =
            Integer.getInteger("mainstay.response-timeout-ms", 60_000);

    private final int port;
    private final boolean authenticates;
    private @Nullable Socket socket;
    private int correlationId;

    /// @param authenticates whether it signs in as [#USER] when it connects
    KafkaWireConnection(int port, boolean authenticates) {
        this.port = port;
        this.authenticates = authenticates;
    }

    int port() {
        return port;
    }

    /// Sends a request and returns its response, or [KafkaMessage#CLOSED].
    KafkaMessage send(ApiKeys api, int version, KafkaMessage request) {
        try {
            try {
                return exchange(api, (short) version, request);
            } catch (EOFException | SocketException closed) {
                close();
                return KafkaMessage.CLOSED;
            } catch (SocketTimeoutException silent) {
                close();
                throw silent;
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "%s v%d %s on port %d".formatted(api.name, version, request, port), e);
        }
    }

    private KafkaMessage exchange(ApiKeys api, short version, KafkaMessage request)
            throws IOException {
        Socket open = open();
        RequestHeader header = new RequestHeader(api, version, "differential", ++correlationId);
        ByteBuffer head =
                MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion()).buffer();
        ByteBuffer body = KafkaMessageCodec.encode(api, version, request);
        int size = head.remaining() + body.remaining();
        open.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + size)
                                .putInt(size)
                                .put(head)
                                .put(body)
                                .array());
        if (api == ApiKeys.PRODUCE && request.number("acks") == 0) {
            // There is no response. The next request shows whether the connection is still open.
            exchange(ApiKeys.API_VERSIONS, (short) 0, KafkaMessage.of());
            return KafkaMessage.of();
        }
        DataInputStream in = new DataInputStream(open.getInputStream());
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        ByteBuffer response = ByteBuffer.wrap(bytes);
        assertThat(
                        ResponseHeader.parse(response, api.responseHeaderVersion(version))
                                .correlationId())
                .isEqualTo(correlationId);
        return KafkaMessageCodec.decode(api, version, response);
    }

    private Socket open() throws IOException {
        if (socket != null) {
            return socket;
        }
        Socket opened = new Socket(java.net.InetAddress.getLoopbackAddress(), port);
        opened.setSoTimeout(TIMEOUT_MS);
        opened.setTcpNoDelay(true);
        socket = opened;
        if (authenticates) {
            exchange(ApiKeys.SASL_HANDSHAKE, (short) 1, KafkaMessage.of("mechanism", "PLAIN"));
            KafkaMessage response =
                    exchange(ApiKeys.SASL_AUTHENTICATE, (short) 1, plainToken(PASSWORD));
            assertThat(response.errors()).isEmpty();
        }
        return opened;
    }

    static KafkaMessage plainToken(String password) {
        return KafkaMessage.of("auth_bytes", "\0" + USER + "\0" + password);
    }

    @Override
    public void close() throws IOException {
        Socket open = socket;
        socket = null;
        if (open != null) {
            open.close();
        }
    }
}
