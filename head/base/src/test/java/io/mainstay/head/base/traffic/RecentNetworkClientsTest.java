package io.mainstay.head.base.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.NetworkClient;
import io.mainstay.common.memory.MemoryTree;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicLong;

class RecentNetworkClientsTest {

    private final AtomicLong nanos = new AtomicLong();
    private final TrafficMonitor monitor =
            new TrafficMonitor(nanos::get, () -> 0, _ -> {}, 0, MemoryTree.ofJvm(0));

    private void visit(String user, String name) {
        ClientTraffic connection = monitor.protocol("eureka").open(null, null);
        connection.identify(new ClientIdentity(user, "default", "", name, ""));
        connection.onClosed();
    }

    private void advance(long elapsedNanos) {
        nanos.addAndGet(elapsedNanos);
        monitor.sample();
    }

    @Test
    void clientIsListedOnceUntilAnHourAfterItsLastVisit() {
        visit("ann", "browser");
        visit(NetworkClient.NAME, "gone");
        visit(NetworkClient.NAME, "poller");
        advance(RecentNetworkClients.RETENTION.toNanos());
        visit(NetworkClient.NAME, "poller");
        assertThat(monitor.recentNetworkClients(0).items())
                .map(each -> each.client().name())
                .containsExactly("gone", "poller");

        advance(1);

        assertThat(monitor.recentNetworkClients(0).items())
                .map(each -> each.client().name())
                .containsExactly("poller");
    }

    @Test
    void overflowIsReportedUntilItExpires() {
        for (int i = 0; i <= RecentNetworkClients.MAX_CLIENTS; i++) {
            visit(NetworkClient.NAME, "client-" + i);
        }
        assertThat(monitor.recentNetworkClients(0).hasOverflowed()).isTrue();

        advance(RecentNetworkClients.RETENTION.toNanos() + 1);

        assertThat(monitor.recentNetworkClients(0).hasOverflowed()).isFalse();
    }
}
