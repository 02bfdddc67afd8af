package io.mainstay.packaging;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.BooleanSupplier;

/// Runs one Pod object on its own thread, from the first start of its container to its removal.
///
/// The first deletion fixes the grace period. A later, shorter one does not interrupt the wait,
/// because the kubelet's `SyncTerminatingPod` ignores its cancellation.
final class PodWorker {

    private static final Duration RESTART_BACKOFF = Duration.ofSeconds(10);

    private final Kubelet kubelet;
    private final ControlPlane api;
    private final JsonNode pod;
    private final String name;
    private final String uid;

    private volatile @Nullable Duration grace;

    private @Nullable PodSandbox sandbox;
    private @Nullable PodContainer container;
    private Instant nextStart = Instant.MIN;
    private String reported = "";

    PodWorker(Kubelet kubelet, ControlPlane api, JsonNode pod) {
        this.kubelet = kubelet;
        this.api = api;
        this.pod = pod;
        name = pod.at("/metadata/name").asString();
        uid = pod.at("/metadata/uid").asString();
    }

    void onDeleted(Duration period) {
        if (grace == null) {
            grace = period;
        }
    }

    void run() throws IOException, InterruptedException {
        while (grace == null) {
            sync();
            Thread.sleep(Kubelet.POLL_INTERVAL);
        }
        if (container != null && container.isRunning()) {
            terminate(container, grace);
        }
        closeSandbox();
        api.send(
                "DELETE",
                ControlPlane.CORE + "/pods/" + name,
                "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"%s\"}}".formatted(uid));
    }

    private void sync() throws IOException {
        if (kubelet.isPoweredOff(name)) {
            closeSandbox();
            report(false);
        } else if (container != null && container.isRunning()) {
            report(container.probe());
        } else if (container != null) {
            log("exited");
            container = null;
            nextStart = Instant.now().plus(RESTART_BACKOFF);
            report(false);
        } else if (Instant.now().isAfter(nextStart)) {
            if (sandbox == null) {
                sandbox = kubelet.createSandbox(pod);
            }
            container = new PodContainer(api.machine(), pod.at("/spec/containers/0"), sandbox);
            report(false);
        }
    }

    private void terminate(PodContainer running, Duration period)
            throws IOException, InterruptedException {
        log("runs its preStop hook");
        Instant deadline = Instant.now().plus(period);
        Process hook = running.startPreStopHook(period);
        probeWhile(running, hook::isAlive);
        log("gets SIGTERM");
        Instant killTime = running.terminate(deadline);
        probeWhile(running, () -> running.isRunning() && Instant.now().isBefore(killTime));
        log(running.isRunning() ? "is killed" : "has stopped");
        closeSandbox();
        report(false);
        kubelet.onStopped(name);
    }

    private void probeWhile(PodContainer running, BooleanSupplier condition)
            throws IOException, InterruptedException {
        while (condition.getAsBoolean() && !kubelet.isPoweredOff(name)) {
            report(running.probeReadiness());
            Thread.sleep(Kubelet.POLL_INTERVAL);
        }
    }

    private void closeSandbox() {
        if (sandbox != null) {
            sandbox.close();
        }
        sandbox = null;
        container = null;
    }

    private void report(boolean isReady) throws IOException {
        String status =
                """
                "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "NOW"}]"""
                        .formatted(isReady ? "True" : "False");
        if (sandbox != null) {
            status +=
                    ", \"phase\": \"Running\", \"podIP\": \"%1$s\", \"podIPs\": [{\"ip\": \"%1$s\"}]"
                            .formatted(sandbox.address());
        }
        if (!status.equals(reported)) {
            reported = status;
            log(isReady ? "is ready" : "is not ready");
            String now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString();
            api.send(
                    "PATCH",
                    ControlPlane.CORE + "/pods/" + name + "/status",
                    "{\"status\": {" + status.replace("NOW", now) + "}}");
        }
    }

    private void log(String event) {
        String address = sandbox == null ? "no address" : sandbox.address();
        System.out.printf("%tT %s (%s) %s%n", System.currentTimeMillis(), name, address, event);
    }
}
