package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestNode;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Tests the expiry of a 3 s lease whose holder stops sending heartbeats. The registry's own tests
/// check the exact timing in virtual time. This test reports the real timing and fails only on
/// absurd values.
@Tag("registry")
class LeaseEndsOnTimeTest {
    private static final int LEASE_SECONDS = 3;
    private static final Duration SANITY = Duration.ofSeconds(60);
    private static final int SILENT = Boolean.getBoolean("mainstay.long") ? 3 : 1;

    @TempDir Path directory;

    @Test
    void onlyInstancesWithoutHeartbeatsExpire() throws Exception {
        try (TestNode node = EmbeddedNode.start(directory)) {
            EurekaTestClient calls = new EurekaTestClient(node.eurekaUrl());
            List<RenewingInstance> steady = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                steady.add(new RenewingInstance(calls, "steady" + i));
            }
            List<Long> endedAfterMs = new ArrayList<>();
            for (int i = 0; i < SILENT; i++) {
                String id = "silent" + i;
                long start = System.nanoTime();
                assertThat(calls.register("SILENT", id, LEASE_SECONDS)).isEqualTo(204);
                Conditions.await(
                        id + " to be gone",
                        SANITY,
                        () -> {
                            for (RenewingInstance each : steady) {
                                each.sendHeartbeat();
                            }
                            return calls.status("SILENT", id) == 404;
                        });
                endedAfterMs.add(Duration.ofNanos(System.nanoTime() - start).toMillis());
            }
            System.out.printf(
                    "LeaseEndsOnTimeTest: leases of %d ms ended after %s ms%n",
                    LEASE_SECONDS * 1_000, endedAfterMs);
            assertThat(endedAfterMs).as("never early").allMatch(ms -> ms >= LEASE_SECONDS * 1_000L);
        }
    }

    /// An instance that sends its heartbeats on time, unless the test machine stalls.
    private static final class RenewingInstance {
        private final EurekaTestClient calls;
        private final String id;
        private long heartbeatNanos;

        RenewingInstance(EurekaTestClient calls, String id) throws Exception {
            this.calls = calls;
            this.id = id;
            register();
        }

        private void register() throws Exception {
            heartbeatNanos = System.nanoTime();
            assertThat(calls.register("STEADY", id, LEASE_SECONDS)).isEqualTo(204);
        }

        void sendHeartbeat() throws Exception {
            long now = System.nanoTime();
            int response = calls.renew("STEADY", id);
            if (System.nanoTime() - heartbeatNanos < Duration.ofSeconds(LEASE_SECONDS).toNanos()) {
                assertThat(response).isEqualTo(200);
            }
            heartbeatNanos = now;
            if (response != 200) {
                register();
            }
        }
    }
}
