package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.question.InProcessNodes;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.Clients;
import io.mainstay.messaging.api.Clients.ChannelInfo;
import io.mainstay.messaging.api.Clients.ClientConnection;
import io.mainstay.messaging.api.Clients.ConnectionInfo;
import io.mainstay.messaging.api.Clients.ConsumerInfo;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.platform.sim.SimClock;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Who looks at one node sees the clients of all, and can close them.
class FarClientsTest {

    private static final FieldTable PROPERTIES = new FieldTable(Map.of("connection_name", "shop"));

    /// Notes what is closed.
    private static final class Known implements ClientConnection {
        private final String id;
        private final List<ChannelInfo> channels;
        final List<String> closed = new ArrayList<>();

        Known(String id, List<ChannelInfo> channels) {
            this.id = id;
            this.channels = channels;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public ConnectionInfo info() {
            return new ConnectionInfo(
                    "name of " + id,
                    "guest",
                    "/",
                    "AMQP 0-9-1",
                    "PLAIN",
                    true,
                    "127.0.0.1",
                    40_000,
                    "127.0.0.1",
                    5672,
                    2047,
                    131_072,
                    60,
                    1_700_000_000_000L,
                    "running",
                    PROPERTIES,
                    1,
                    2);
        }

        @Override
        public List<ChannelInfo> channels() {
            return channels;
        }

        @Override
        public void close(String reason) {
            closed.add(reason);
        }

        @Override
        public void closeChannel(int number, String reason) {
            closed.add(number + " " + reason);
        }
    }

    private record Own(List<ClientConnection> connections) implements Clients {
        @Override
        public void opened(ClientConnection connection) {
            connections.add(connection);
        }

        @Override
        public void closed(ClientConnection connection) {
            connections.remove(connection);
        }

        @Override
        public @Nullable ClientConnection connection(String id) {
            return connections.stream().filter(one -> one.id().equals(id)).findFirst().orElse(null);
        }

        @Override
        public List<ClientConnection> connections() {
            return connections;
        }
    }

    private static ChannelInfo channel(int number, List<ConsumerInfo> consumers) {
        return new ChannelInfo(
                "(%d)".formatted(number),
                number,
                "running",
                true,
                false,
                10,
                0,
                1,
                2,
                3,
                4,
                5,
                consumers);
    }

    private static final ConsumerInfo CONSUMER =
            new ConsumerInfo("tag", "orders", true, false, 10, true, -1, FieldTable.EMPTY);

    private final InProcessNodes nodes = new InProcessNodes(new SimClock(0), 2);
    private final Own there = new Own(new ArrayList<>());
    private final FarClients far = clients(1, new Own(List.of()));

    private FarClients clients(int node, Clients own) {
        return new FarClients(
                new PeerRpc(nodes.link(node)), own, any -> true, number -> "node " + number);
    }

    private List<ClientConnection> seen() {
        CompletableFuture<List<ClientConnection>> all = far.all();
        nodes.deliver();
        assertThat(all).isCompleted();
        return all.join();
    }

    @Test
    void areSeenAsTheyAreThere() {
        clients(2, there);
        Known known =
                new Known("2.1", List.of(channel(1, List.of(CONSUMER)), channel(7, List.of())));
        there.opened(known);
        ClientConnection seen = seen().getFirst();
        assertThat(seen.id()).isEqualTo("2.1");
        assertThat(seen.node()).isEqualTo("node 2");
        assertThat(seen.info()).isEqualTo(known.info());
        assertThat(seen.channels()).isEqualTo(known.channels());
        seen.closeChannel(7, "why not");
        seen.close("enough");
        nodes.deliver();
        assertThat(known.closed).containsExactly("7 why not", "enough");
    }

    @Test
    void thousandsComeInPieces() {
        clients(2, there);
        for (int i = 0; i < 5_000; i++) {
            there.opened(new Known("2." + i, List.of(channel(1, List.of(CONSUMER)))));
        }
        assertThat(seen()).extracting(ClientConnection::id).hasSize(5_000).doesNotHaveDuplicates();
    }

    @Test
    void ofAConnectionWithMoreThanAnAnswerHoldsSomeChannelsAreLeftOut() {
        clients(2, there);
        List<ChannelInfo> channels = new ArrayList<>();
        for (int i = 1; i <= 2_000; i++) {
            channels.add(channel(i, List.of(CONSUMER, CONSUMER, CONSUMER, CONSUMER, CONSUMER)));
        }
        List<ChannelInfo> all = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            all.addAll(channels);
        }
        there.opened(new Known("2.1", all));
        there.opened(new Known("2.2", channels.subList(0, 1)));
        List<ClientConnection> seen = seen();
        assertThat(seen).extracting(ClientConnection::id).containsExactly("2.1", "2.2");
        assertThat(seen.getFirst().channels()).hasSizeBetween(3_000, 9_999);
    }

    @Test
    void ofANodeThatDoesNotKnowTheQuestionThereAreNone() {
        PeerRpc old = new PeerRpc(nodes.link(2));
        assertThat(old.transport().self()).isEqualTo(2);
        assertThat(seen()).isEmpty();
    }
}
