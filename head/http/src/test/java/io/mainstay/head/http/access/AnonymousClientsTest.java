package io.mainstay.head.http.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkClient;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.head.base.traffic.ClientIdentity;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.base.traffic.ConnectionSnapshot;
import io.mainstay.head.base.traffic.CountAndRate;
import io.mainstay.head.base.traffic.ProtocolReport;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

class AnonymousClientsTest {

    private static final CountAndRate IDLE = new CountAndRate(0, 0);

    private final List<ConnectionSnapshot> connections = new ArrayList<>();
    private final AnonymousClients clients =
            new AnonymousClients(
                    Map.of("http", "http", "kafka", "kafka", "redis", "redis", "mqtt", "messaging"),
                    Map.of("amqp10", "messaging"),
                    List.of(
                            new NetworkRule(
                                    ClientProtocol.AMQP, "127.0.0.0/8", Role.CLIENT, "default"),
                            new NetworkRule(
                                    ClientProtocol.AMQP, "10.0.0.0/8", Role.CLIENT, "default")),
                    Principal.ANONYMOUS);

    private void connect(String protocol, String user, String name) {
        ClientIdentity client = new ClientIdentity(user, "", "", name, "");
        connections.add(
                new ConnectionSnapshot(1, protocol, "127.0.0.1", 1, 2, 0, client, IDLE, IDLE));
    }

    private List<AnonymousClientJson> list(List<String> warnings, ProtocolReport... totals) {
        clients.addConnections(
                new ClusterTraffic.Reports<>(new TreeMap<>(Map.of("n1", connections)), warnings),
                List.of(totals),
                "mainstay");
        return clients.toJson();
    }

    @Test
    void callerAndLoggedInClientsAndClosedProtocolsAreLeftOut() {
        connect("http", "", "mainstay");
        connect("http", "ann", "curl");
        connect("http", "", "Prometheus");
        connect("gateway", "", "browser");
        connect("mqtt", "guest", "sensor-1");
        connect("redis", "", "");

        assertThat(list(List.of(), new ProtocolReport("redis", 2, IDLE, IDLE)))
                .containsExactly(
                        new AnonymousClientJson("http", "http", "Prometheus", 1, "http", List.of()),
                        new AnonymousClientJson("messaging", "mqtt", "guest", 1, "mqtt", List.of()),
                        new AnonymousClientJson(
                                "redis", "redis", "127.0.0.1", 1, "redis", List.of()));
    }

    @Test
    void manyClientsOfOneProtocolDoNotHideAnother() {
        for (int client = 0; client < 2_000; client++) {
            connect("kafka", "", "producer-" + client);
        }

        assertThat(list(List.of("truncated"), new ProtocolReport("redis", 7, IDLE, IDLE)))
                .hasSizeLessThanOrEqualTo(1_000)
                .contains(
                        new AnonymousClientJson(
                                "redis",
                                "redis",
                                AnonymousClients.UNLISTED,
                                7,
                                "redis",
                                List.of()));
    }

    @Test
    void clientsThatANetworkRuleHasAdmittedAreListedWithIt() {
        connect("amqp10", NetworkClient.NAME, "till");
        connect("amqp10", "ann", "shop");

        assertThat(list(List.of()))
                .containsExactly(
                        new AnonymousClientJson(
                                "messaging", "amqp10", "till", 1, "amqp", List.of("127.0.0.0/8")));
    }
}
