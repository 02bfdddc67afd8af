package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Scans large records on a node with 256 MiB of heap.
class TopicScanMemoryTest {
    @TempDir Path directory;

    @Test
    @LongTest
    void concurrentScansDoNotExhaustASmallHeap() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory);
                var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            String topic = node.httpUrl() + "/api/v1/messaging/topics/large";
            TestHttp.call("PUT", topic, "{}");
            String record =
                    CliJson.write(
                            Map.of("records", List.of(Map.of("payload", "x".repeat(1_000_000)))));
            for (int i = 0; i < 6; i++) {
                assertThat(TestHttp.call("POST", topic + "/records", record).body())
                        .contains("stored");
            }
            Callable<Integer> scan =
                    () ->
                            TestHttp.call("POST", topic + "/scan", "{\"bodyBytes\":1000000}")
                                    .status();
            assertThat(clients.invokeAll(Collections.nCopies(80, scan)))
                    .map(Future::resultNow)
                    .isSubsetOf(200, 503);
            assertThat(scan.call()).isEqualTo(200);
        }
    }
}
