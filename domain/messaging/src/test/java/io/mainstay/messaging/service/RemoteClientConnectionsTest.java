package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.rpc.InProcessNodes;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.messaging.api.ClientConnections;
import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.ClientConnections.ConsumerInfo;
import io.mainstay.messaging.api.ClientConnections.Listing;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.platform.sim.SimClock;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Tests that one node can list and close the client connections of all nodes.
class RemoteClientConnectionsTest {

    private static final FieldTable PROPERTIES = new FieldTable(Map.of("connection_name", "shop"));

    /// Records close calls.
    private static final class FakeConnection implements ClientConnection {
        private final String id;
        private final List<ChannelInfo> channels;
        final List<String> closed = new ArrayList<>();

        FakeConnection(String id, List<ChannelInfo> channels) {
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

    private record FakeConnections(List<ClientConnection> connections)
            implements ClientConnections {
        @Override
        public void onOpened(ClientConnection connection) {
            connections.add(connection);
        }

        @Override
        public void onClosed(ClientConnection connection) {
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
    private final FakeConnections peerConnections = new FakeConnections(new ArrayList<>());
    private boolean isReachable = true;
    private final RemoteClientConnections remote = clients(1, new FakeConnections(List.of()));

    private RemoteClientConnections clients(int node, ClientConnections local) {
        return new RemoteClientConnections(
                new PeerRpc(nodes.link(node)), local, _ -> isReachable, number -> "node " + number);
    }

    private List<ClientConnection> fetchRemote() {
        Listing listing = fetchListing();
        assertThat(listing.missingNodes()).isEmpty();
        return listing.connections();
    }

    private Listing fetchListing() {
        CompletableFuture<Listing> all = remote.fetchAll();
        nodes.deliver();
        assertThat(all).isCompleted();
        return all.join();
    }

    @Test
    void remoteConnectionsAreReportedUnchanged() {
        clients(2, peerConnections);
        FakeConnection known =
                new FakeConnection(
                        "2.1", List.of(channel(1, List.of(CONSUMER)), channel(7, List.of())));
        peerConnections.onOpened(known);
        ClientConnection seen = fetchRemote().getFirst();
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
    void thousandsOfConnectionsArePaged() {
        clients(2, peerConnections);
        for (int i = 0; i < 5_000; i++) {
            peerConnections.onOpened(
                    new FakeConnection("2." + i, List.of(channel(1, List.of(CONSUMER)))));
        }
        assertThat(fetchRemote())
                .extracting(ClientConnection::id)
                .hasSize(5_000)
                .doesNotHaveDuplicates();
    }

    @Test
    void oversizedConnectionOmitsSomeChannels() {
        clients(2, peerConnections);
        List<ChannelInfo> channels = new ArrayList<>();
        for (int i = 1; i <= 2_000; i++) {
            channels.add(channel(i, List.of(CONSUMER, CONSUMER, CONSUMER, CONSUMER, CONSUMER)));
        }
        List<ChannelInfo> all = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            all.addAll(channels);
        }
        peerConnections.onOpened(new FakeConnection("2.1", all));
        peerConnections.onOpened(new FakeConnection("2.2", channels.subList(0, 1)));
        List<ClientConnection> seen = fetchRemote();
        assertThat(seen).extracting(ClientConnection::id).containsExactly("2.1", "2.2");
        assertThat(seen.getFirst().channels()).hasSizeBetween(3_000, 9_999);
    }

    @Test
    void nodeWithoutTheRpcIsReportedAsMissing() {
        PeerRpc old = new PeerRpc(nodes.link(2));
        assertThat(old.transport().self()).isEqualTo(2);
        assertThat(fetchListing()).isEqualTo(new Listing(List.of(), List.of("node 2"), false));
    }

    @Test
    void unreachableNodeIsReportedAsMissingWithoutWaiting() {
        isReachable = false;

        CompletableFuture<Listing> listing = remote.fetchAll();

        assertThat(listing).isCompletedWithValue(new Listing(List.of(), List.of("node 2"), true));
        assertThat(listing.join().warnings()).singleElement().asString().contains("node 2");
    }
}
