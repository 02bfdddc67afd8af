package io.mainstay.bench.sweep;

import org.apache.activemq.transport.stomp.StompConnection;
import org.apache.activemq.transport.stomp.StompFrame;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;

/// STOMP 1.2. A message counts from its send to its receipt by every subscriber.
final class StompCases {
    private static final int TIMEOUT_MS = 60_000;

    private final SweepCases cases;
    private final StompConnection sender;

    private StompCases(SweepCases cases) throws Exception {
        this.cases = cases;
        sender = connectUntilEnd();
    }

    static void addTo(SweepCases cases) throws Exception {
        StompCases stomp = new StompCases(cases);
        stomp.addFlow("one persistent message", "/queue/one", 1, 1, 200, true);
        stomp.addFlow("100 transient messages", "/queue/many", 1, 100, 200, false);
        stomp.addFlow("a message of 100 KB", "/queue/large", 1, 1, 100_000, true);
        stomp.addFlow("a message to 20 subscribers", "/topic/news", 20, 1, 200, false);
        cases.addAction(
                "subscribe and unsubscribe",
                () -> {
                    request(stomp.sender, "SUBSCRIBE\nid:1\ndestination:/topic/brief", "");
                    request(stomp.sender, "UNSUBSCRIBE\nid:1", "");
                });
        cases.addAction("connect", () -> stomp.connect().close());
    }

    private StompConnection connect() throws Exception {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), cases.port);
        socket.setTcpNoDelay(true);
        StompConnection connection = new StompConnection();
        connection.open(socket);
        connection.sendFrame("CONNECT\naccept-version:1.2\nhost:/\n\n\0");
        expect(connection, "CONNECTED");
        return connection;
    }

    private StompConnection connectUntilEnd() throws Exception {
        StompConnection connection = connect();
        cases.own(connection.getStompSocket());
        return connection;
    }

    private void addFlow(
            String name,
            String destination,
            int subscriberCount,
            int messages,
            int bytes,
            boolean isPersistent)
            throws Exception {
        List<StompConnection> subscribers = new ArrayList<>();
        for (int i = 0; i < subscriberCount; i++) {
            subscribers.add(connectUntilEnd());
            request(subscribers.getLast(), "SUBSCRIBE\nid:1\ndestination:" + destination, "");
        }
        String send = "SEND\ndestination:%s\npersistent:%s".formatted(destination, isPersistent);
        String body = "x".repeat(bytes);
        cases.addAction(
                name,
                () -> {
                    sender.sendFrame((send + "\n\n" + body + "\0").repeat(messages - 1));
                    request(sender, send, body);
                    for (StompConnection subscriber : subscribers) {
                        for (int i = 0; i < messages; i++) {
                            expect(subscriber, "MESSAGE");
                        }
                    }
                });
    }

    private static void request(StompConnection connection, String head, String body)
            throws Exception {
        connection.sendFrame(head + "\nreceipt:1\n\n" + body + "\0");
        expect(connection, "RECEIPT");
    }

    private static void expect(StompConnection connection, String command) throws Exception {
        StompFrame frame = connection.receive(TIMEOUT_MS);
        if (!frame.getAction().equals(command)) {
            throw new IOException("Expected %s, but received %s".formatted(command, frame));
        }
    }
}
