package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.openshift.api.model.monitoring.v1.Endpoint;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs the manual's production release of the chart, with clients in another namespace and outside.
@LongTest
class ChartProcessesTest {

    private static final String SERVICE = "mainstay-prod.infra.svc.cluster.local";
    private static final String PODS = "mainstay-prod-nodes.infra.svc.cluster.local";
    private static final String FIRST = "mainstay-prod-0." + PODS;
    private static final String PASSWORD = "a-password-of-some-length";
    private static final String CURL =
            "curl -fsS --cacert tls.crt -u admin:"
                    + PASSWORD
                    + " -H 'Content-Type: application/json' https://"
                    + FIRST;
    private static final String KCAT =
            "kcat -X security.protocol=SASL_SSL -X ssl.ca.location=tls.crt -X sasl.mechanism=PLAIN -X sasl.username=admin -X sasl.password="
                    + PASSWORD
                    + " -m 60 -t orders -b ";

    @TempDir Path directory;

    @Test
    void releaseGrowsServesKafkaEverywhereAndKeepsTheRegistryWithoutAQuorum() throws IOException {
        try (MachineNetwork network = new MachineNetwork(directory)) {
            TestMachine inside =
                    network.add(MachineNetwork.HOST_FILES, ".*\\.svc\\.cluster\\.local", "inside");
            TestMachine outside =
                    network.add(MachineNetwork.HOST_FILES, ".*\\.example\\.org", "outside");
            PodRunner runner =
                    new PodRunner(network, BuiltPackages.unpackImage(directory), secrets(inside));
            Files.copy(inside.file("/root/tls.crt"), outside.file("/root/tls.crt"));

            RenderedChart one = render(1);
            try (TestMachine alone = runner.start(one, 0)) {
                inside.await(PodRunner.probes(one, alone));
                inside.run("echo 0 | " + KCAT + FIRST + ":9093 -P");
            }

            RenderedChart three = render(3);
            List<TestMachine> pods = new ArrayList<>();
            for (int ordinal = 0; ordinal < 3; ordinal++) {
                pods.add(runner.start(three, ordinal));
            }
            for (TestMachine pod : pods) {
                inside.await(PodRunner.probes(three, pod));
            }
            pods.add(runner.start(render(4), 3));
            inside.await(PodRunner.probes(three, pods.getLast()));
            inside.await(CURL + ":8700/api/v1/cluster | grep '\"balanced\": *true' | grep zone-2");

            pods.get(1).close();
            pods.set(1, runner.start(render(4), 1));
            inside.await(PodRunner.probes(three, pods.get(1)));
            inside.run(
                    "for p in 0 1 2 3 4 5 6 7; do echo $((p + 1)) | "
                            + KCAT
                            + FIRST
                            + ":9093 -X enable.idempotence=true -P -p $p; done");
            assertThat(
                            outside.run(KCAT + "mainstay-prod-3.kafka.example.org:9094 -C -e -q")
                                    .lines())
                    .containsExactlyInAnyOrder("0", "1", "2", "3", "4", "5", "6", "7", "8");
            assertThat(scrape(three, inside, pods.getLast())).contains("\nmainstay_");

            inside.run(
                    CURL
                            + """
                    :8761/eureka/apps/SHOP -d '{"instance": {"instanceId": "shop-1", "app": "SHOP", "hostName": "inside",
                      "ipAddr": "192.0.2.1", "status": "UP", "dataCenterInfo": {"name": "MyOwn"}}}'
                    """);
            // Four nodes shard the registry, so an isolated one has only what its clients use.
            inside.await(CURL + ":8761/eureka/apps | grep shop-1");
            pods.subList(1, 4).forEach(TestMachine::close);
            RenderedChart strict = RenderedChart.production(directory, "readiness=quorum");
            inside.await("(" + PodRunner.probes(strict, pods.getFirst()) + ") 2>&1 | grep 503");
            inside.run(PodRunner.probes(three, pods.getFirst()));
            assertThat(inside.run(CURL + ":8761/eureka/apps")).contains("shop-1");
        }
    }

    private RenderedChart render(int nodes) throws IOException {
        return RenderedChart.production(directory, "config=kafka.partitions: 8,nodes=" + nodes);
    }

    private static Map<String, Map<String, String>> secrets(TestMachine machine)
            throws IOException {
        machine.run(
                "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mainstay -keyout tls.key -out tls.crt -addext 'subjectAltName=DNS:%s,DNS:*.%s,DNS:*.kafka.example.org'"
                        .formatted(SERVICE, PODS));
        return Map.of(
                "mainstay-admin",
                Map.of("password", PASSWORD, "cluster", "0123456789abcdef0123456789abcdef"),
                "mainstay-tls",
                Map.of(
                        "tls.crt",
                        machine.run("cat tls.crt"),
                        "tls.key",
                        machine.run("cat tls.key")));
    }

    /// Sends the request that the ServiceMonitor describes.
    private static String scrape(RenderedChart chart, TestMachine from, TestMachine pod)
            throws IOException {
        String token =
                new ObjectMapper()
                        .readTree(from.run(CURL + ":8700/api/v1/users/admin/tokens/scrape -X PUT"))
                        .get("token")
                        .asString();
        Endpoint endpoint =
                chart.all(ServiceMonitor.class).getFirst().getSpec().getEndpoints().getFirst();
        from.await(
                "curl -fsS --cacert tls.crt --oauth2-bearer %s --connect-to ::%s: %s://%s:%d%s -o metrics"
                        .formatted(
                                token,
                                pod.address(),
                                endpoint.getScheme(),
                                endpoint.getTlsConfig().getServerName(),
                                chart.port(endpoint.getPort()),
                                endpoint.getPath()));
        return from.run("cat metrics");
    }
}
