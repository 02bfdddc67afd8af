package io.mainstay.it.zookeeper.differential;

import org.apache.jute.Record;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.proto.AuthPacket;
import org.apache.zookeeper.proto.ConnectResponse;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.SetWatches2;

import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/// Runs seeded requests of three clients against one server and records the responses and events.
/// The transcript is identical for servers that behave the same. Each script uses its own root
/// path, so that many can run at once.
final class ZooKeeperScript {

    private static final int CLIENTS = 3;
    private static final String[] AUTHS = {"ann:a", "ben:b"};

    private final Random random;
    private final int port;
    private final ZooKeeperRequestGenerator requests;
    private final TranscriptFormatter formatter = new TranscriptFormatter();
    private final List<String> transcript = new ArrayList<>();
    private final Client[] clients = new Client[CLIENTS];

    /// A readable form of the last request.
    private String lastRequest = "";

    private static final class Client {
        final int number;
        ZooKeeperWireClient wire;
        ConnectResponse session;
        long seen;

        Client(int number, ZooKeeperWireClient wire, ConnectResponse session) {
            this.number = number;
            this.wire = wire;
            this.session = session;
        }
    }

    private ZooKeeperScript(long seed, int port, String root) throws IOException {
        this.random = new Random(seed);
        this.port = port;
        this.requests = new ZooKeeperRequestGenerator(random, root);
        for (int i = 0; i < CLIENTS; i++) {
            ZooKeeperWireClient wire = new ZooKeeperWireClient(port);
            clients[i] = new Client(i, wire, wire.handshake(0, new byte[16], 0));
            formatter.session(clients[i].session.getSessionId(), "s" + i);
        }
    }

    /// @param steps the number of steps and events after which the script ends
    /// @return one line per step or event
    static List<String> run(long seed, int port, String root, int steps) throws IOException {
        ZooKeeperScript script = new ZooKeeperScript(seed, port, root);
        try {
            script.send(script.clients[0], OpCode.create2, script.requests.root());
            while (script.transcript.size() < steps) {
                Client client = script.clients[script.random.nextInt(CLIENTS)];
                try {
                    if (seed % 4 == 3) {
                        script.multiStep(client);
                    } else {
                        script.step(client);
                    }
                } catch (EOFException | SocketException closed) {
                    script.openNewSession(
                            client, script.lastRequest + " -> the connection is closed");
                }
            }
        } finally {
            for (Client client : script.clients) {
                client.wire.close();
            }
        }
        return script.transcript;
    }

    /// One script in four consists of these steps, which compare the watch events of multis.
    private void multiStep(Client client) throws IOException {
        ZooKeeperRequestGenerator.Request request =
                random.nextInt(3) == 0 ? requests.subtreeMulti() : requests.subtreeWatch();
        send(client, request.type(), request.record());
    }

    private void step(Client client) throws IOException {
        int choice = random.nextInt(100);
        if (choice < 3) {
            reconnect(client);
        } else if (choice < 5) {
            lastRequest = "end of session";
            client.wire.call(OpCode.closeSession, null);
            openNewSession(client, "ends its session and begins one");
        } else if (choice < 8) {
            authenticate(client);
        } else {
            ZooKeeperRequestGenerator.Request request = requests.next();
            send(client, request.type(), request.record());
        }
    }

    private void send(Client client, int type, Record record) throws IOException {
        lastRequest = TranscriptFormatter.request(type, record);
        ZooKeeperWireClient.Response response = client.wire.call(type, record);
        client.seen = Math.max(client.seen, response.header().getZxid());
        int error = response.header().getErr();
        if (error == 0 && ZooKeeperRequestGenerator.isWrite(type)) {
            formatter.zxid(response.header().getZxid(), transcript.size());
        }
        String text = error == 0 ? formatter.response(type, response.body()) : "error " + error;
        if (error == 0) {
            requests.learn(type, response.body());
        }
        recordStep(client, lastRequest + " -> " + text);
    }

    private void recordStep(Client client, String line) throws IOException {
        recordStep(client, line, false);
    }

    private void recordStep(Client client, String line, boolean sessionEnded) throws IOException {
        transcript.add("%d: %s".formatted(client.number, line));
        for (Client one : clients) {
            // The ephemeral znodes of a closed session are deleted in any order.
            one.wire.events().stream()
                    .map(event -> "   tells %d %s".formatted(one.number, formatter.event(event)))
                    .sorted(sessionEnded ? Comparator.naturalOrder() : (a, b) -> 0)
                    .forEach(transcript::add);
        }
    }

    private void authenticate(Client client) throws IOException {
        boolean known = random.nextInt(10) > 0;
        String pair = AUTHS[random.nextInt(AUTHS.length)];
        ZooKeeperWireClient.Response response =
                client.wire.call(
                        OpCode.auth,
                        new AuthPacket(
                                0,
                                known ? "digest" : "none",
                                pair.getBytes(StandardCharsets.UTF_8)));
        String line = "auth " + (known ? pair : "none") + " -> " + response.header().getErr();
        if (known) {
            recordStep(client, line);
        } else {
            // The server closes the connection.
            openNewSession(client, line);
        }
    }

    private void openNewSession(Client client, String reason) throws IOException {
        client.wire.close();
        client.wire = new ZooKeeperWireClient(port);
        client.session = client.wire.handshake(0, new byte[16], client.seen);
        formatter.session(client.session.getSessionId(), "s" + client.number);
        recordStep(client, reason, true);
    }

    private void reconnect(Client client) throws IOException {
        client.wire.close();
        try (ZooKeeperWireClient wrongPasswordClient = new ZooKeeperWireClient(port)) {
            ConnectResponse refused =
                    wrongPasswordClient.handshake(client.session.getSessionId(), new byte[16], 0);
            transcript.add("a stranger gets " + refused.getTimeOut());
        }
        client.wire = new ZooKeeperWireClient(port);
        ConnectResponse session =
                client.wire.handshake(
                        client.session.getSessionId(), client.session.getPasswd(), client.seen);
        List<List<String>> watched = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            watched.add(i < 3 ? readable(client, requests.somePaths()) : requests.somePaths());
        }
        ZooKeeperWireClient.Response response =
                client.wire.call(
                        OpCode.setWatches2,
                        new SetWatches2(
                                client.seen,
                                watched.get(0),
                                watched.get(1),
                                watched.get(2),
                                watched.get(3),
                                watched.get(4)));
        recordStep(
                client,
                "comes back (%d ms) with %s -> %d"
                        .formatted(session.getTimeOut(), watched, response.header().getErr()));
    }

    /// Leaves out the znodes that the client may not read. ZooKeeper reports their missed changes
    /// when a one-time watch is restored, and Mainstay deliberately does not.
    private static List<String> readable(Client client, List<String> paths) throws IOException {
        List<String> readable = new ArrayList<>();
        for (String path : paths) {
            int error =
                    client.wire
                            .call(OpCode.getData, new GetDataRequest(path, false))
                            .header()
                            .getErr();
            if (error != KeeperException.Code.NOAUTH.intValue()) {
                readable.add(path);
            }
        }
        return readable;
    }
}
