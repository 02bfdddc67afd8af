package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.TestHttp;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Path;

class ZooKeeperDashboardTest {

    private static final String POSITIVE =
            """
        readlatency_count connection_request_count fsynctime_count commit_count proposal_count
        election_time_count jvm_classes_loaded jvm_threads_current jvm_threads_state
        jvm_memory_pool_bytes_used jvm_memory_bytes_used jvm_memory_bytes_max""";

    @Test
    void requestsShowUnderTheNamesOfTheDashboard(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.embedded(directory, 1)) {
            String address =
                    URI.create(cluster.node(1).addresses().get("zookeeper")).getAuthority();
            try (ZooKeeper client = new ZooKeeper(address, 30_000, _ -> {})) {
                client.create(
                        "/a", new byte[5_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                client.getData("/a", false, null);
            }
            String scrape = TestHttp.get(cluster.node(1).httpUrl() + "/metrics").body();
            assertThat(scrape)
                    .contains(
                            "\nupdatelatency_count 1.0",
                            "\nconnection_rejected 0.0",
                            "\njvm_threads_deadlocked ",
                            "\njvm_gc_collection_seconds_sum{gc=")
                    .containsPattern("\nbytes_received_count 5\\d{3}");
            for (String name : POSITIVE.split("\\s", -1)) {
                assertThat(scrape).containsPattern("\n" + name + "(\\{.*})? [1-9]");
            }
        }
    }
}
