package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;

/// Tests that registrations survive a restart: they appear in the first response, with leases that
/// have not expired.
@LongTest
@Tag("registry")
class RestartKeepsRegistrationsTest {
    private static final int LEASE_SECONDS = 600;

    @TempDir Path directory;

    @Test
    void instancesMetadataAndStatusOverridesSurviveARestart() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory)) {
            EurekaTestClient calls = new EurekaTestClient(node.eurekaUrl());
            Set<String> expected = new TreeSet<>();
            for (int i = 0; i < 40; i++) {
                assertThat(calls.register("APP" + i % 4, "i" + i, LEASE_SECONDS)).isEqualTo(204);
                expected.add("i" + i);
            }
            assertThat(calls.cancel("APP3", "i3")).isEqualTo(200);
            expected.remove("i3");
            assertThat(
                            TestHttp.call("PUT", url(node, "i0/status?value=OUT_OF_SERVICE"), "")
                                    .status())
                    .isEqualTo(200);
            assertThat(TestHttp.call("PUT", url(node, "i4/metadata?colour=green"), "").status())
                    .isEqualTo(200);

            assertThat(node.terminate()).as("SIGTERM ends it").isTrue();
            node.restart();
            assertKept(node, calls, expected);

            node.kill();
            node.restart();
            assertKept(node, calls, expected);
            assertThat(calls.renew("APP1", "i1")).as("its lease still runs").isEqualTo(200);
        }
    }

    private static void assertKept(NodeProcess node, EurekaTestClient calls, Set<String> expected)
            throws Exception {
        assertThat(calls.ids()).isEqualTo(expected);
        assertThat(calls.status("APP3", "i3")).as("cancelled").isEqualTo(404);
        assertThat(TestHttp.get(url(node, "i0")).body())
                .containsPattern("\"status\"\\s*:\\s*\"OUT_OF_SERVICE\"");
        assertThat(TestHttp.get(url(node, "i4")).body())
                .containsPattern("\"colour\"\\s*:\\s*\"green\"");
    }

    private static String url(NodeProcess node, String rest) {
        return node.eurekaUrl() + "apps/APP0/" + rest;
    }
}
