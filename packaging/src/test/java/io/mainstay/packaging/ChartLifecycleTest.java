package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.sim.LongTest;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Takes a release of three nodes from its installation to its removal, as the manual describes.
///
/// A client writes throughout. A pod that has stopped is replaced only after a further write is
/// acknowledged, so the test fails if a stop leaves no majority.
@LongTest
@Tag("kubernetes")
class ChartLifecycleTest {

    private static final String RELEASE = "mainstay-prod";
    private static final String SERVICE = RELEASE + ".infra.svc.cluster.local";
    private static final String UPGRADE = "helm upgrade -n infra mainstay-prod chart ";
    private static final String LOGIN =
            "export MAINSTAY_SERVER=http://%s:8700 MAINSTAY_USER=admin MAINSTAY_PASSWORD=%s; "
                    .formatted(SERVICE, TestKubernetes.PASSWORD);
    private static final String VALUES =
            """
            nodes: 3
            firstUserPassword: %s
            clusterSecret: 0123456789abcdef0123456789abcdef
            config: "{dns.enabled: true, dns.namespaces: default}"
            """
                    .formatted(TestKubernetes.PASSWORD);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<String> stopped = new CopyOnWriteArrayList<>();
    private TestKubernetes kubernetes;
    private QueueWriter writer;

    @Test
    void majorityServesAndWritesSurviveFromInstallationToRemoval() throws Exception {
        try (TestKubernetes started = TestKubernetes.withPreviousRelease(directory)) {
            kubernetes = started;
            installPreviousRelease();
            upgrade();
            updateWhileAPodIsDown();
            deleteAllPodsTogether();
            startWithAllPodsDown();
            addAndRemoveANode();
            writer.assertNoAcknowledgedWriteIsLost();
            uninstall();
        }
    }

    /// Installs as Helm 3 does, so that the upgrades send patches, which merge ports by number.
    private void installPreviousRelease() throws IOException {
        Files.writeString(kubernetes.operator().file("/root/values.yaml"), VALUES);
        kubernetes.run(
                "helm install -n infra mainstay-prod previous/helm/mainstay -f values.yaml --server-side=false --wait");
        kubernetes.awaitRollout(RELEASE);
        writer = new QueueWriter(kubernetes, SERVICE);
        writer.awaitWrites(1, "after the installation");
        kubernetes
                .kubelet()
                .setStopListener(
                        pod -> {
                            stopped.add(pod);
                            writer.awaitWrites(1, "without " + pod);
                        });
    }

    private void upgrade() throws IOException {
        kubernetes.run("kubectl -n infra create serviceaccount backups");
        kubernetes.runFromManual(
                """
                kubectl -n infra patch statefulset mainstay-prod -p '{"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}}}'""");
        kubernetes.run(UPGRADE + "-f values.yaml --set serviceAccountName=backups");
        for (String pod : List.of("mainstay-prod-0", "mainstay-prod-1", "mainstay-prod-2")) {
            kubernetes.operator().await(LOGIN + "mainstay cluster may-stop " + pod);
            kubernetes.run("kubectl -n infra delete pod " + pod);
        }
        kubernetes.awaitRollout(RELEASE);
        kubernetes.runFromManual(
                """
                kubectl -n infra patch statefulset mainstay-prod -p '{"spec": {"updateStrategy": null}}'""");
        kubernetes.operator().await(LOGIN + "mainstay cluster finalize");

        assertThat(stopped)
                .containsExactly("mainstay-prod-0", "mainstay-prod-1", "mainstay-prod-2");
        assertThat(kubernetes.pods())
                .extracting(pod -> pod.at("/spec/serviceAccountName").asString())
                .containsOnly("backups");
        kubernetes.assertDnsIsServedOverTcpAndUdp(RELEASE);
    }

    private void updateWhileAPodIsDown() throws IOException {
        stopped.clear();
        kubernetes.kubelet().powerOff("mainstay-prod-0");
        kubernetes.await("pod 0 to be down", () -> !TestKubernetes.isReady(pod(0)));
        kubernetes.run(UPGRADE + "--reuse-values --set 'config=log.format: json'");
        kubernetes.await("the deletion of pod 2", () -> TestKubernetes.isTerminating(pod(2)));

        // This request outlasts the pod's hook, and the node's first checks after SIGTERM.
        assertThat(
                        kubernetes.run(
                                "curl -sS -o /dev/null -w '%%{http_code}' 'http://%s:8700/may-stop?delay=10&wait=5'"
                                        .formatted(pod(2).at("/status/podIP").asString())))
                .isEqualTo("503");
        writer.awaitWrites(1, "while pod 0 is down and pod 2 is deleted");
        assertThat(stopped).isEmpty();

        // Its replacement is already up to date, so it does not stop again.
        kubernetes.run("kubectl -n infra delete pod mainstay-prod-0");
        kubernetes.kubelet().powerOn();
        kubernetes.awaitRollout(RELEASE);
        assertThat(stopped).containsExactly("mainstay-prod-2", "mainstay-prod-1");
    }

    private void deleteAllPodsTogether() throws IOException {
        stopped.clear();
        kubernetes.operator().await(LOGIN + "mainstay cluster may-stop mainstay-prod-2");
        kubernetes.run("kubectl -n infra delete pod --all --wait=false");
        kubernetes.awaitRollout(RELEASE);
        assertThat(stopped).hasSize(3);
    }

    private void startWithAllPodsDown() {
        kubernetes.kubelet().powerOff("mainstay-prod-0", "mainstay-prod-1", "mainstay-prod-2");
        kubernetes.await(
                "all pods to be down",
                () -> kubernetes.pods().stream().noneMatch(TestKubernetes::isReady));
        kubernetes.kubelet().powerOn();
        kubernetes.awaitRollout(RELEASE);
        writer.awaitWrites(1, "after all pods were down");
    }

    private void addAndRemoveANode() throws IOException {
        stopped.clear();
        kubernetes.run(UPGRADE + "--reuse-values --set nodes=4");
        kubernetes.awaitRollout(RELEASE);
        assertThat(kubernetes.run(LOGIN + "mainstay cluster status")).contains("mainstay-prod-3");

        kubernetes.run(LOGIN + "mainstay cluster remove mainstay-prod-3 --yes");
        kubernetes.await("pod 3 to exit", () -> !TestKubernetes.isReady(pod(3)));
        kubernetes.run(UPGRADE + "--reuse-values --set nodes=3");
        kubernetes.awaitRollout(RELEASE);
        kubernetes.run("kubectl -n infra delete pvc data-mainstay-prod-3");

        kubernetes.operator().await(LOGIN + "mainstay cluster may-stop mainstay-prod-0");
        assertThat(stopped).isSubsetOf("mainstay-prod-3");
    }

    private void uninstall() throws IOException {
        kubernetes.kubelet().setStopListener(_ -> {});
        kubernetes.runFromManual("helm uninstall -n infra mainstay-prod --cascade orphan");
        kubernetes.runFromManual(
                "kubectl -n infra delete pod,controllerrevision,endpointslice -l app.kubernetes.io/instance=mainstay-prod --now");

        assertThat(
                        kubernetes.run(
                                "kubectl -n infra get all,endpointslices,controllerrevisions -o name"))
                .isEmpty();
        assertThat(kubernetes.get("persistentvolumeclaims").get("items")).hasSize(3);
    }

    private JsonNode pod(int ordinal) throws IOException {
        return kubernetes.get("pods/" + RELEASE + "-" + ordinal);
    }
}
