package io.mainstay.it.kafka;

import io.mainstay.testkit.TestNode;

import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/// A Kafka connection on which the test controls what is sent and when responses are read.
final class RawKafkaClient implements Closeable {

    private static final int READ_TIMEOUT_MS = 120_000;

    private final Socket socket = new Socket();
    private final ArrayDeque<RequestHeader> inFlight = new ArrayDeque<>();
    private int requests;

    RawKafkaClient(TestNode node) throws IOException {
        this(node, 0);
    }

    /// @param receiveBuffer the socket's receive buffer size in bytes, or 0 for the default
    RawKafkaClient(TestNode node, int receiveBuffer) throws IOException {
        if (receiveBuffer > 0) {
            socket.setReceiveBufferSize(receiveBuffer);
        }
        socket.connect(new InetSocketAddress("127.0.0.1", node.kafkaPort()));
        socket.setSoTimeout(READ_TIMEOUT_MS);
    }

    void send(ApiMessage request, short version) throws IOException {
        RequestHeader header =
                new RequestHeader(ApiKeys.forId(request.apiKey()), version, "raw", requests++);
        ByteBuffer bytes =
                RequestUtils.serialize(header.data(), header.headerVersion(), request, version);
        byte[] frame = new byte[Integer.BYTES + bytes.remaining()];
        ByteBuffer.wrap(frame).putInt(bytes.remaining()).put(bytes);
        socket.getOutputStream().write(frame);
        inFlight.add(header);
    }

    /// Reads the next response.
    ///
    /// @param type the response class of the oldest request in flight
    <T extends AbstractResponse> T receive(Class<T> type) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        ByteBuffer response = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        return type.cast(AbstractResponse.parseResponse(response, inFlight.remove()));
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
