package io.mainstay.bench.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.v1.Hello;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Update;
import io.mainstay.registry.v1.Welcome;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// Tests the minimal streaming client with arbitrarily fragmented input.
class RegistryStreamConnectionTest {

    private static final ServerFrame WELCOME =
            ServerFrame.newBuilder().setWelcome(Welcome.newBuilder().setNodeId("n")).build();
    private static final ServerFrame UPDATE =
            ServerFrame.newBuilder().setUpdate(Update.newBuilder().setService("S")).build();
    private static final byte[] PING = {1, 2, 3, 4, 5, 6, 7, 8};

    @Test
    void framesAreReassembledFromSingleBytes() throws Exception {
        ByteArrayOutputStream serverBytes = new ByteArrayOutputStream();
        serverBytes.writeBytes(Http2Frames.frame(Http2Frames.SETTINGS, 0, 0, new byte[0]));
        serverBytes.writeBytes(Http2Frames.message(WELCOME.toByteArray()));
        serverBytes.writeBytes(Http2Frames.frame(Http2Frames.PING, 0, 0, PING));
        byte[] update = Http2Frames.message(UPDATE.toByteArray());
        // Split one message across two DATA frames.
        byte[] first =
                java.util.Arrays.copyOfRange(
                        update, Http2Frames.HEADER_BYTES, Http2Frames.HEADER_BYTES + 3);
        byte[] second =
                java.util.Arrays.copyOfRange(update, Http2Frames.HEADER_BYTES + 3, update.length);
        serverBytes.writeBytes(
                Http2Frames.frame(Http2Frames.DATA, 0, Http2Frames.STREAM_ID, first));
        serverBytes.writeBytes(
                Http2Frames.frame(Http2Frames.DATA, 0, Http2Frames.STREAM_ID, second));
        serverBytes.writeBytes(
                Http2Frames.frame(
                        Http2Frames.HEADERS,
                        Http2Frames.END_STREAM,
                        Http2Frames.STREAM_ID,
                        new byte[1]));
        List<ServerFrame> received = new ArrayList<>();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ConnectionPoller loop = new ConnectionPoller();
                RegistryStreamConnection connection =
                        loop.add(
                                new RegistryStreamConnection(
                                        server.getLocalPort(),
                                        Hello.newBuilder().setClientId("c"),
                                        (one, frame) -> received.add(frame)));
                Socket socket = server.accept()) {
            socket.setTcpNoDelay(true);
            long read = 0;
            for (byte one : serverBytes.toByteArray()) {
                socket.getOutputStream().write(one);
                read++;
                while (connection.bytesIn() < read) {
                    loop.poll(100);
                }
            }
            assertThat(received).containsExactly(WELCOME, UPDATE);
            assertThat(connection.pings()).isEqualTo(1);
            assertThat(connection.isClosedByServer()).isTrue();
            connection.close();
            byte[] sent = socket.getInputStream().readAllBytes();
            byte[] end = Http2Frames.frame(Http2Frames.PING, Http2Frames.ACK, 0, PING);
            assertThat(sent).startsWith("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes());
            assertThat(sent).endsWith(end);
        }
    }

    @Test
    void heartbeatIsSixteenBytes() {
        assertThat(RegistryStreamConnection.heartbeatBytes()).hasSize(16);
    }
}
