package io.mainstay.head.stomp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.tcp.TcpConnection;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.server.contract.WireClient;
import io.netty.buffer.ByteBuf;

import java.util.List;

/// Speaks STOMP 1.2.
public final class StompWireClient extends WireClient {

    @Override
    protected TcpConnection newConnection(MessagingListener listener, NodeServices services) {
        StompMetrics metrics = new StompMetrics(MemoryTree.ofJvm(0));
        return new StompConnection(
                new StompSharedState(
                        listener,
                        services.get(TopicFanout.class),
                        metrics,
                        List.of(),
                        false,
                        "test"),
                false);
    }

    @Override
    protected void writeLogin(Login login) {
        int ms = login.heartbeats() ? HEARTBEAT_SECONDS * 1000 : 0;
        write(
                "CONNECT\naccept-version:1.2\nlogin:%s\npasscode:%s\nheart-beat:%d,%d\n\n\0"
                        .formatted(login.user(), login.password(), ms, ms));
    }

    @Override
    protected void writeSubscribe(String queue) {
        write(
                "SUBSCRIBE\nid:1\ndestination:/amq/queue/%s\nack:client\nreceipt:subscribe\n\n\0"
                        .formatted(queue));
    }

    @Override
    protected void writePublish(String queue, String body) {
        write(
                "SEND\ndestination:/amq/queue/%s\npersistent:true\nreceipt:send\n\n%s\0"
                        .formatted(queue, body));
    }

    @Override
    protected void writeHeartbeat() {
        write("\n");
    }

    @Override
    protected void writeOversizedFrame() {
        write("SEND\ndestination:/queue/large\ncontent-length:%d\n\n".formatted(100 << 20));
    }

    @Override
    protected void writeClose() {
        write("DISCONNECT\n\n\0");
    }

    @Override
    protected int frameBytes(ByteBuf in) {
        return in.isReadable() && in.getByte(in.readerIndex()) == '\n'
                ? 1
                : in.bytesBefore((byte) 0) + 1;
    }

    @Override
    protected void onFrame(ByteBuf bytes) {
        String frame = text(bytes);
        switch (frame.substring(0, frame.indexOf('\n'))) {
            case "" -> heartbeats++;
            case "CONNECTED" -> loggedIn = true;
            case "MESSAGE" -> deliveries.add(frame);
            case "RECEIPT" -> {
                subscribed |= frame.contains("receipt-id:subscribe");
                confirms += frame.contains("receipt-id:send") ? 1 : 0;
            }
            default -> error = frame;
        }
    }

    private void write(String frame) {
        out().writeCharSequence(frame, ISO_8859_1);
    }
}
