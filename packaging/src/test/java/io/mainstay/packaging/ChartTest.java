package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Checks the rendered manifests. `-Dmainstay.write-docs=true` regenerates those for `kubectl`.
class ChartTest {

    private static final Path MANIFESTS = Path.of("kubernetes/mainstay.yaml");
    private static final String HEADER =
            "# Generated from the chart in packaging/helm with its default values, and checked by a test. Set a password in the Secret before you apply it.\n";

    @TempDir Path directory;

    @Test
    void theManifestsAreTheChartWithItsDefaults() throws IOException {
        RenderedChart chart = RenderedChart.of("mainstay");
        assertThat(chart.resources())
                .extracting(HasMetadata::getKind)
                .containsExactlyInAnyOrder(
                        "Secret",
                        "ConfigMap",
                        "Service",
                        "Service",
                        "Service",
                        "PodDisruptionBudget",
                        "StatefulSet");
        // Versions of Helm differ in empty lines.
        String expected = HEADER + chart.text().replaceAll("(?m)^(# Source: .*)?\n", "");
        if (Boolean.getBoolean("mainstay.write-docs")) {
            Files.writeString(MANIFESTS, expected);
        }
        assertThat(MANIFESTS).hasContent(expected);
    }

    @Test
    void everyPortOfTheImageIsInAService() throws IOException {
        List<String> ports = Packager.exposedPorts(Path.of(".."));

        assertThat(ports).hasSizeGreaterThan(8);
        assertThat(RenderedChart.of("mainstay").all(Service.class))
                .flatMap(service -> service.getSpec().getPorts())
                .map(port -> port.getPort() + ("UDP".equals(port.getProtocol()) ? "/udp" : ""))
                .containsAll(ports);
    }

    @Test
    void poolHasItsOwnPodsWhichJoinTheMainNodes() throws IOException {
        RenderedChart chart =
                RenderedChart.production(
                        directory,
                        "roles={services},pools.log.nodes=1,pools.log.roles={topics,queues},pools.log.memory=7Gi");
        assertThat(chart.all(StatefulSet.class))
                .extracting("spec.selector")
                .hasSize(2)
                .doesNotHaveDuplicates();
        assertThat(chart.all(ConfigMap.class))
                .hasSize(2)
                .allMatch(
                        map ->
                                map.getData()
                                        .get("seeds")
                                        .startsWith("mainstay-prod-0.mainstay-prod-nodes,"));
        for (StatefulSet set : chart.all(StatefulSet.class)) {
            boolean isPool = set.getMetadata().getName().equals("mainstay-prod-log");
            var container = set.getSpec().getTemplate().getSpec().getContainers().getFirst();
            assertThat(container.getEnv())
                    .extracting(variable -> variable.getName() + "=" + variable.getValue())
                    .contains(
                            "MAINSTAY_NODE_ROLES=" + (isPool ? "topics,queues" : "services"),
                            "MAINSTAY_CLUSTER_ADDRESS=$(MAINSTAY_NODE_ID)."
                                    + set.getSpec().getServiceName());
            assertThat(container.getResources().getLimits().get("memory").toString().equals("7Gi"))
                    .isEqualTo(isPool);
        }
    }

    @Test
    void productionValuesReachTheManifests() throws IOException {
        RenderedChart chart =
                RenderedChart.production(
                        directory, "zoneSpread=required,serviceAccountName=backups");
        PodSpec pod = chart.pod().getSpec();

        assertThat(pod.getServiceAccountName()).isEqualTo("backups");
        assertThat(pod.getServiceAccount()).as("so that both are removed").isEqualTo("backups");
        assertThat(chart.all(Secret.class)).isEmpty();
        assertThat(chart.statefulSet().getSpec().getReplicas()).isEqualTo(3);
        assertThat(chart.statefulSet().getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(chart.statefulSet().getSpec().getVolumeClaimTemplates())
                .extracting("spec.storageClassName")
                .containsExactly("ssd");
        assertThat(
                        pod.getAffinity()
                                .getPodAntiAffinity()
                                .getRequiredDuringSchedulingIgnoredDuringExecution())
                .extracting("labelSelector.matchLabels")
                .containsExactly(chart.pod().getMetadata().getLabels());
        assertThat(pod.getTopologySpreadConstraints())
                .extracting("whenUnsatisfiable")
                .containsExactly("DoNotSchedule");
        assertThat(chart.all(Service.class))
                .hasSize(5)
                .flatMap(service -> service.getSpec().getPorts())
                .allMatch(port -> port.getPort() == chart.port(port.getTargetPort().getStrVal()));
        Map<String, String> scraped =
                chart.all(ServiceMonitor.class).getFirst().getSpec().getSelector().getMatchLabels();
        assertThat(chart.all(Service.class))
                .filteredOn(
                        service ->
                                service.getMetadata()
                                        .getLabels()
                                        .entrySet()
                                        .containsAll(scraped.entrySet()))
                .extracting("metadata.name")
                .containsExactly("mainstay-prod-nodes");
    }

    @Test
    void changedConfigRestartsPodsButAddedNodesDoNot() throws IOException {
        PodTemplateSpec three = RenderedChart.production(directory, "nodes=3").pod();

        assertThat(RenderedChart.production(directory, "nodes=100").pod()).isEqualTo(three);
        assertThat(RenderedChart.production(directory, "config=log.level: debug").pod())
                .isNotEqualTo(three);
    }

    @Test
    void valuesOfTheEarlierChartSuffice() throws IOException {
        RenderedChart chart =
                RenderedChart.of(
                        "try",
                        "--set",
                        "nodes=3,clusterSecret=0123456789abcdef0123,config=advertised-host: mine",
                        "--set",
                        "tls=null,externalKafka=null,serviceMonitor=null,readiness=null,antiAffinity=null,zoneSpread=null,minReadySeconds=null,extraEnv=null");
        assertThat(chart.statefulSet().getSpec().getMinReadySeconds()).isEqualTo(45);

        assertThat(chart.all(Secret.class).getFirst().getStringData())
                .containsEntry("cluster", "0123456789abcdef0123");
        assertThat(chart.all(ConfigMap.class).getFirst().getData())
                .containsEntry("seeds", "try-0.try-nodes,try-1.try-nodes,try-2.try-nodes");
        assertThat(chart.container().getEnv())
                .extracting(EnvVar::getName)
                .contains("MAINSTAY_CLUSTER_SECRET")
                .doesNotContain("MAINSTAY_ADVERTISED_HOST");
    }

    @Test
    void podsOfAClusterHaveFullNamesAndWaitUntilTheyMayStop() throws IOException {
        RenderedChart chart =
                RenderedChart.of(
                        "try",
                        "--set",
                        "nodes=3,clusterSecret=0123456789abcdef0123,ipv6=true,mayStopSeconds=90");
        assertThat(chart.container().getEnv())
                .extracting(variable -> variable.getName() + "=" + variable.getValue())
                .contains("MAINSTAY_BIND=::", "MAINSTAY_CLUSTER_STOP_WAIT_MS=90000")
                .anyMatch(
                        variable ->
                                variable.matches(
                                        "MAINSTAY_ADVERTISED_HOST=.*\\.try-nodes\\.\\w+\\.svc\\.cluster\\.local"));
        assertThat(chart.container().getLifecycle().getPreStop().getHttpGet().getPath())
                .isEqualTo("/may-stop?delay=5");
    }

    @Test
    void podsOfThePreviousReleaseWaitInTheirHook() throws IOException {
        RenderedChart chart = RenderedChart.production(directory, "image=mainstay:0.4.0");

        assertThat(chart.container().getEnv())
                .extracting(EnvVar::getName)
                .doesNotContain("MAINSTAY_CLUSTER_STOP_WAIT_MS");
        assertThat(chart.container().getLifecycle().getPreStop().getHttpGet().getPath())
                .isEqualTo("/may-stop?delay=5&wait=600");
    }

    @Test
    void extraEnvReplacesAVariableOfTheChart() throws IOException {
        RenderedChart chart =
                RenderedChart.production(
                        directory, "extraEnv[0].name=MAINSTAY_JAVA_OPTS,extraEnv[0].value=-Xmx1g");
        assertThat(chart.container().getEnv())
                .filteredOn("name", "MAINSTAY_JAVA_OPTS")
                .extracting(EnvVar::getValue)
                .containsExactly("-Xmx1g");
    }

    @Test
    void variablesFollowThoseThatTheyReferTo() throws IOException {
        RenderedChart chart =
                RenderedChart.production(
                        directory,
                        String.join(
                                ",",
                                "extraEnv[0].name=POD_IP,extraEnv[0].valueFrom.fieldRef.fieldPath=status.podIP",
                                "extraEnv[1].name=MAINSTAY_KAFKA_ADVERTISED_HOST,extraEnv[1].value=$(POD_IP)",
                                "extraEnv[2].name=LABEL,extraEnv[2].value=$(MAINSTAY_NODE_ID)"));
        assertThat(chart.container().getEnv())
                .extracting(EnvVar::getName)
                .doesNotHaveDuplicates()
                .containsSubsequence("POD_IP", "MAINSTAY_KAFKA_ADVERTISED_HOST")
                .containsSubsequence("MAINSTAY_NODE_ID", "LABEL");
    }

    @Test
    void upgradeThatOmitsTheValuesOfAClusterIsRejected() throws IOException {
        Map<String, String> objects =
                Map.of(
                        "/apis/apps/v1",
                                "{'resources': [{'name': 'statefulsets', 'kind': 'StatefulSet', 'namespaced': true}]}",
                        "/apis/apps/v1/namespaces/infra/statefulsets/try",
                                "{'apiVersion': 'apps/v1', 'kind': 'StatefulSet', 'spec': {'replicas': 3}}");
        HttpServer api = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        api.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        String json =
                                objects.getOrDefault(exchange.getRequestURI().getPath(), "{}");
                        exchange.getResponseHeaders().set("Content-Type", "application/json");
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody()
                                .write(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
                    }
                });
        TestTools.require("helm");
        api.start();
        try {
            assertThatThrownBy(
                            () ->
                                    RenderedChart.of(
                                            "try",
                                            "--dry-run=server",
                                            "--kubeconfig=/dev/null",
                                            "--kube-apiserver=http://127.0.0.1:"
                                                    + api.getAddress().getPort()))
                    .hasMessageContaining("--reuse-values");
        } finally {
            api.stop(0);
        }
    }

    @Test
    void valuesThatWouldBeIgnoredAreRejected() {
        TestTools.require("helm");
        Map.of(
                        "replicaCount=3",
                        "'replicaCount' not allowed|replicaCount is not allowed",
                        "existingSecret=",
                        "requires clusterSecret",
                        "clusterSecret=x",
                        "existingSecret cannot",
                        "config=kafka.listeners: A://:1",
                        "externalKafka.domain cannot",
                        "tolerations[0].typo=x",
                        "Unrecognized property \"typo\"")
                .forEach(
                        (set, error) ->
                                assertThatThrownBy(() -> RenderedChart.production(directory, set))
                                        .hasMessageFindingMatch(error));
    }

    @Test
    void theChartAndTheComposeFileHaveTheVersionOfTheProject() throws IOException {
        String version = BuiltPackages.version();
        assertThat(RenderedChart.CHART.resolve("Chart.yaml"))
                .content()
                .contains("\nversion: " + version);
        assertThat(RenderedChart.CHART.resolve("values.yaml"))
                .content()
                .contains("mainstay:" + version);
        assertThat(Path.of("compose-dev.yaml")).content().contains("mainstay:" + version);
        assertThat(Path.of("compose.yaml")).content().contains("mainstay:" + version);
    }
}
