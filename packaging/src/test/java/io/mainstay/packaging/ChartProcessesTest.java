package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.openshift.api.model.monitoring.v1.Endpoint;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// Runs the manual's production release of the chart, with clients in another namespace and outside.
@LongTest
@Tag("kubernetes")
class ChartProcessesTest {

    private static final String SERVICE = "mainstay-prod.infra.svc.cluster.local";
    private static final String PODS = "mainstay-prod-nodes.infra.svc.cluster.local";
    private static final String FIRST = "mainstay-prod-0." + PODS;
    private static final String PASSWORD = TestKubernetes.PASSWORD;

    /// Ends with the number of nodes. The control plane lacks the ServiceMonitor's definition.
    private static final String RELEASE =
            " -n infra mainstay-prod chart -f production.yaml --set 'serviceMonitor.tokenSecret=,mayStopSeconds=10,config=kafka.partitions: 8' --set nodes=";

    private static final String CURL =
            "curl -fsS --cacert tls.crt -u admin:"
                    + PASSWORD
                    + " -H 'Content-Type: application/json' https://"
                    + FIRST;
    private static final String KCAT =
            "kcat -X security.protocol=SASL_SSL -X ssl.ca.location=tls.crt -X sasl.mechanism=PLAIN -X sasl.username=admin -X sasl.password="
                    + PASSWORD
                    + " -m 60 -t orders -b ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void releaseGrowsServesKafkaEverywhereAndKeepsTheRegistryWithoutAQuorum() throws IOException {
        var images = Map.of(BuiltPackages.version(), BuiltPackages.unpackImage(directory));
        try (TestKubernetes kubernetes = new TestKubernetes(directory, images)) {
            TestMachine inside = client(kubernetes, ".*\\.svc\\.cluster\\.local", "inside");
            TestMachine outside = client(kubernetes, ".*\\.example\\.org", "outside");
            createSecrets(kubernetes, inside, outside);
            Files.copy(
                    RenderedChart.productionValues(directory),
                    kubernetes.operator().file("/root/production.yaml"));

            kubernetes.run("helm install" + RELEASE + "1 --wait");
            inside.await("curl -fsS --cacert tls.crt https://" + SERVICE + ":8700/readyz");
            inside.run("echo 0 | " + KCAT + FIRST + ":9093 -P");

            kubernetes.run("helm upgrade" + RELEASE + "3");
            kubernetes.runFromManual("kubectl -n infra delete pod mainstay-prod-0");
            kubernetes.awaitRollout("mainstay-prod");
            kubernetes.run("helm upgrade" + RELEASE + "4");
            kubernetes.awaitRollout("mainstay-prod");
            inside.await(CURL + ":8700/api/v1/cluster | grep '\"balanced\": *true' | grep zone-2");

            kubernetes.run("kubectl -n infra delete pod mainstay-prod-1");
            kubernetes.awaitRollout("mainstay-prod");
            inside.run(
                    "for p in 0 1 2 3 4 5 6 7; do echo $((p + 1)) | "
                            + KCAT
                            + FIRST
                            + ":9093 -X enable.idempotence=true -P -p $p; done");
            assertThat(
                            outside.run(KCAT + "mainstay-prod-3.kafka.example.org:9094 -C -e -q")
                                    .lines())
                    .containsExactlyInAnyOrder("0", "1", "2", "3", "4", "5", "6", "7", "8");
            assertThat(scrape(RenderedChart.production(directory, "nodes=4"), inside))
                    .contains("\nmainstay_");

            inside.run(
                    CURL
                            + """
                    :8761/eureka/apps/SHOP -d '{"instance": {"instanceId": "shop-1", "app": "SHOP", "hostName": "inside",
                      "ipAddr": "192.0.2.1", "status": "UP", "dataCenterInfo": {"name": "MyOwn"}}}'
                    """);
            // Four nodes shard the registry, so an isolated one has only what its clients use.
            inside.await(CURL + ":8761/eureka/apps | grep shop-1");
            kubernetes.kubelet().powerOff("mainstay-prod-1", "mainstay-prod-2", "mainstay-prod-3");
            inside.await(readinessProbe("quorum") + " 2>&1 | grep 503");
            inside.run(readinessProbe("local"));
            assertThat(inside.run(CURL + ":8761/eureka/apps")).contains("shop-1");

            // The last pod can never be spared, so it waits for all of `mayStopSeconds`.
            kubernetes.run("helm uninstall -n infra mainstay-prod");
            kubernetes.await("the last pod to stop", () -> kubernetes.pods().isEmpty());
        }
    }

    private static TestMachine client(TestKubernetes kubernetes, String resolves, String name)
            throws IOException {
        return kubernetes.network().add(MachineNetwork.HOST_FILES, resolves, name);
    }

    private static void createSecrets(TestKubernetes kubernetes, TestMachine... clients)
            throws IOException {
        kubernetes.run(
                """
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=mainstay -keyout tls.key -out tls.crt \
                  -addext 'subjectAltName=DNS:%s,DNS:*.%s,DNS:*.kafka.example.org'
                cp tls.crt ca.crt
                kubectl -n infra create secret generic mainstay-admin \
                  --from-literal=password=%s --from-literal=cluster="$(openssl rand -hex 16)"
                """
                        .formatted(SERVICE, PODS, PASSWORD));
        kubernetes.runFromManual(
                "kubectl -n infra create secret generic mainstay-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt");
        for (TestMachine client : clients) {
            Files.copy(kubernetes.operator().file("/root/tls.crt"), client.file("/root/tls.crt"));
        }
    }

    /// Returns a command that sends the first pod the probe of this `readiness`.
    private String readinessProbe(String readiness) throws IOException {
        RenderedChart chart = RenderedChart.production(directory, "readiness=" + readiness);
        return "%s':8700%s'"
                .formatted(CURL, chart.container().getReadinessProbe().getHttpGet().getPath());
    }

    /// Sends the request that the ServiceMonitor describes.
    private static String scrape(RenderedChart chart, TestMachine from) throws IOException {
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
                                "mainstay-prod-3." + PODS,
                                endpoint.getScheme(),
                                endpoint.getTlsConfig().getServerName(),
                                chart.port(endpoint.getPort()),
                                endpoint.getPath()));
        return from.run("cat metrics");
    }
}
