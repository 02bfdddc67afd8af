package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;

@Tag("zookeeper")
class ZooKeeperDashboardTest {

    private static final String POSITIVE =
            """
        readlatency_count connection_request_count fsynctime_count commit_count proposal_count
        election_time_count jvm_classes_loaded jvm_threads_current jvm_threads_state
        jvm_memory_pool_bytes_used jvm_memory_bytes_used jvm_memory_bytes_max looking_count
        startup_snap_load_time_count quorum_ack_latency_count max_proposal_size last_client_response_size""";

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
                            "\nznode_count 5.0",
                            "\nmainstay_coordination_znodes 5.0",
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

    @Test
    void watchesSubtreesAndExpiriesAreCounted(@TempDir Path directory) throws Exception {
        try (var cluster = TestCluster.embedded(directory, 1, "coordination.min-session-ms=100")) {
            URI address = URI.create(cluster.node(1).addresses().get("zookeeper"));
            String url = cluster.node(1).httpUrl() + "/metrics";
            try (ZooKeeper client = new ZooKeeper(address.getAuthority(), 30_000, _ -> {});
                    Socket idle = new Socket(address.getHost(), address.getPort())) {
                // A connect request with a timeout of 100 ms, which no ping follows.
                idle.getOutputStream()
                        .write(
                                ByteBuffer.allocate(48)
                                        .putInt(0, 44)
                                        .putInt(16, 100)
                                        .putInt(28, 16)
                                        .array());
                client.addWatch("/a", AddWatchMode.PERSISTENT);
                for (String path : new String[] {"/a", "/ab", "/a/b"}) {
                    client.create(
                            path,
                            new byte[100],
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.PERSISTENT);
                }
                client.setData("/a", new byte[10], -1);
                client.delete("/a/b", -1);
                client.getData("/ab", false, null);
                Conditions.await(
                        "the expiry",
                        Duration.ofMinutes(1),
                        () -> TestHttp.get(url).body().contains("\nstale_sessions_expired 1.0"));
                assertThat(TestHttp.get(url).body().lines())
                        .contains(
                                "node_created_watch_count_sum 1.0",
                                "node_changed_watch_count_sum 1.0",
                                "node_children_watch_count_sum 2.0",
                                "node_deleted_watch_count_sum 0.0",
                                "min_client_response_size 16.0",
                                "max_client_response_size 188.0",
                                "write_per_namespace_sum{key=\"a\",mainstay_namespace=\"default\"} 222.0",
                                "read_per_namespace_sum{key=\"ab\",mainstay_namespace=\"default\"} 175.0");

                client.addAuthInfo("digest", "ann:secret".getBytes(StandardCharsets.UTF_8));
                client.setACL("/", ZooDefs.Ids.CREATOR_ALL_ACL, -1);
                assertThat(TestHttp.get(url).body()).doesNotContain("key=\"a");
            }
        }
    }
}
