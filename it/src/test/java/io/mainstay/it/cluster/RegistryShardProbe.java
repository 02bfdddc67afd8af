package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.nacos.NamingApi;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.time.Duration;
import java.util.regex.Pattern;

/// Reads the state of the sharded registry from the nodes' metrics, and fills it.
public final class RegistryShardProbe {
    static final Duration TIMEOUT = Duration.ofMinutes(4);

    private RegistryShardProbe() {}

    /// Returns the sum of the samples of `mainstay_registry_<name>`.
    static long metric(TestNode node, String name) throws Exception {
        return TestHttp.get(node.httpUrl() + "/metrics")
                .body()
                .lines()
                .filter(line -> line.matches("mainstay_registry_" + name + "[ {].*"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    public static void awaitSpread(TestCluster<?> cluster, int shards) {
        for (TestNode node : cluster.running()) {
            Conditions.await(
                    shards + " even shards",
                    TIMEOUT,
                    () -> metric(node, "shards") == shards && metric(node, "slots_moving") == 0);
        }
        cluster.awaitBalanced();
    }

    static long held(TestCluster<?> cluster) throws Exception {
        long sum = 0;
        for (TestNode node : cluster.running()) {
            sum += metric(node, "held");
        }
        return sum;
    }

    /// Registers a persistent instance, which no node needs to keep cached.
    static TestHttp.Response register(TestNode node, String service, int port, String metadata)
            throws Exception {
        return new NamingApi(node.nacosAddress())
                .call(
                        "POST /v1/ns/instance serviceName=%s ip=%s port=%d ephemeral=false metadata={'m':'%s'}"
                                .formatted(service, NamingApi.IP, port, metadata));
    }

    static TestHttp.Response fetch(TestNode node, String path) throws Exception {
        return TestHttp.get(node.eurekaUrl() + "apps" + path);
    }

    /// Returns the number of instances in a Eureka response, once the node gives one.
    static long count(TestNode node, String path) {
        TestHttp.Response response =
                Conditions.awaitValue(
                        "a response",
                        TIMEOUT,
                        () -> {
                            TestHttp.Response got = fetch(node, path);
                            return got.status() == 503 ? null : got;
                        });
        assertThat(response.status()).as(path).isEqualTo(200);
        return Pattern.compile("\"hostName\"").matcher(response.body()).results().count();
    }
}
