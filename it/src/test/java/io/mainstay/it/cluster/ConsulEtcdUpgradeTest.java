package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.upgrade.Release;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

import javax.naming.directory.InitialDirContext;

/// Uses the Consul, DNS and etcd ports of an upgraded node beside nodes of 0.3.0, which lack them.
@EnabledIfSystemProperty(named = "mainstay.long", matches = "true")
class ConsulEtcdUpgradeTest {
    private static final List<String> WRITES =
            List.of(
                    "consul PUT /v1/kv/k v",
                    "consul PUT /v1/session/create {}",
                    "consul PUT /v1/agent/service/register {'Name':'web','Address':'127.0.0.7'}",
                    "etcd POST /v3/kv/put {'key':'aw==','value':'dg=='}",
                    "etcd POST /v3/lease/grant {'TTL':60}");

    @Test
    void writesAreRejectedUntilFinalize(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        try (TestCluster<NodeProcess> cluster =
                TestCluster.threeVoters(
                        Release.V0_3_0.classpath(),
                        directory,
                        List.of(TestHost.local(), TestHost.local(), TestHost.local()),
                        "consul.enabled=true",
                        "etcd.enabled=true",
                        "dns.enabled=true",
                        "dns.namespaces=default")) {
            NodeProcess node = cluster.node(3);
            upgrade(cluster, 3);

            for (String write : WRITES) {
                TestHttp.Response response = call(node, write);
                assertThat(response.status()).as(write).isGreaterThanOrEqualTo(400);
                assertThat(response.body()).as(write).contains("finalize");
            }
            String instance =
                    "{'instance':{'instanceId':'a','app':'OLD','hostName':'127.0.0.8','ipAddr':'127.0.0.8','status':'UP','dataCenterInfo':{'name':'MyOwn'},'leaseInfo':{'durationInSecs':900}}}";
            assertThat(call(cluster.node(1), "eureka POST /eureka/apps/OLD " + instance).status())
                    .isEqualTo(204);
            awaitAddress(node, "old", "127.0.0.8");

            upgrade(cluster, 1);
            upgrade(cluster, 2);
            Conditions.await(
                    "finalize",
                    Workload.DEADLINE,
                    () -> cluster.tryCli("finalize").exitCode() == 0);
            for (String write : WRITES) {
                Conditions.await(write, Workload.DEADLINE, () -> call(node, write).status() == 200);
            }
            for (NodeProcess each : cluster.nodes()) {
                awaitAddress(each, "web", "127.0.0.7");
                assertThat(call(each, "consul GET /v1/kv/k?raw").body()).isEqualTo("v");
                assertThat(call(each, "consul GET /v1/health/service/old?passing").body())
                        .contains("127.0.0.8");
                assertThat(call(each, "etcd POST /v3/kv/range {'key':'aw=='}").body())
                        .contains("dg==");
            }
        }
    }

    private static void upgrade(TestCluster<NodeProcess> cluster, int node) {
        assertThat(cluster.node(node).terminate()).isTrue();
        cluster.node(node).restart(JavaProcess.sameClasspath());
        cluster.awaitHealth();
    }

    @SuppressWarnings("BanJNDI") // Reads only DNS records, from the test's own node.
    private static void awaitAddress(NodeProcess node, String service, String address) {
        String url = "dns://127.0.0.1:" + node.port("dns") + "/" + service + ".service.consul";
        Conditions.await(
                url,
                Workload.DEADLINE,
                () ->
                        new InitialDirContext()
                                .getAttributes(url, new String[] {"A"})
                                .get("A")
                                .contains(address));
    }

    /// @param request the listener, the method, the path and an optional body with single quotes
    private static TestHttp.Response call(NodeProcess node, String request) throws Exception {
        String[] parts = (request + " ").split(" ", 4);
        return TestHttp.call(
                parts[1],
                "http://127.0.0.1:" + node.port(parts[0]) + parts[2],
                parts[3].strip().replace('\'', '"'));
    }
}
