package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.ClientConnections.ChannelInfo;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.ConnectionInfo;
import io.mainstay.messaging.api.TopologyChange.DeleteVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.TopologyFixture;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

/// Tests which connections are closed when a virtual host is deleted.
class ClientConnectionTrackerTest {

    private final TopologyFixture machines = new TopologyFixture(1);
    private final ClientConnectionTracker clients =
            new ClientConnectionTracker(
                    machines::view, new io.mainstay.messaging.api.TrafficCounters());
    private final List<String> closed = new ArrayList<>();

    private final class Connection implements ClientConnection {

        private final String id;
        private final String vhost;

        Connection(String id, String vhost) {
            this.id = id;
            this.vhost = vhost;
        }

        @Override
        public String id() {
            return id;
        }

        @Override
        public ConnectionInfo info() {
            return new ConnectionInfo(
                    id,
                    "guest",
                    vhost,
                    "AMQP 0-9-1",
                    "PLAIN",
                    false,
                    "127.0.0.1",
                    1,
                    "127.0.0.1",
                    2,
                    10,
                    131_072,
                    60,
                    0,
                    "running",
                    FieldTable.EMPTY,
                    0,
                    0);
        }

        @Override
        public List<ChannelInfo> channels() {
            return List.of();
        }

        @Override
        public void close(String reason) {
            closed.add(id + ": " + reason);
        }

        @Override
        public void closeChannel(int number, String reason) {}
    }

    private Connection open(String id, String vhost) {
        Connection connection = new Connection(id, vhost);
        clients.onOpened(connection);
        return connection;
    }

    private void notifyTopologyChanged() {
        clients.onTopologyChanged(machines.view());
    }

    @Test
    void connectionsAreClosedWhenTheirVhostIsDeleted() {
        machines.assertApplied(new PutVhost("shop", ""));
        open("a", "/");
        open("b", "shop");
        notifyTopologyChanged();
        assertThat(closed).isEmpty();
        machines.assertApplied(new DeleteVhost("shop"));
        notifyTopologyChanged();
        assertThat(closed).containsExactly("b: vhost 'shop' is deleted");
    }

    @Test
    void connectionsAreClosedEvenIfTheVhostIsRecreatedImmediately() {
        machines.assertApplied(new PutVhost("shop", ""));
        Connection before = open("a", "shop");
        machines.assertApplied(new DeleteVhost("shop"));
        machines.assertApplied(new PutVhost("shop", ""));
        open("b", "shop");
        notifyTopologyChanged();
        assertThat(closed).containsExactly("a: vhost 'shop' is deleted");
        clients.onClosed(before);
        notifyTopologyChanged();
        assertThat(closed).hasSize(1);
        assertThat(clients.connections()).extracting(ClientConnection::id).containsExactly("b");
        assertThat(clients.connection("b")).isNotNull();
        assertThat(clients.connection("a")).isNull();
    }

    @Test
    void connectionToADeletedVhostIsClosedImmediately() {
        open("a", "shop");
        assertThat(closed).containsExactly("a: vhost 'shop' is deleted");
    }
}
