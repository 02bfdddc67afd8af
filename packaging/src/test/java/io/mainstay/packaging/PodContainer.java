package io.mainstay.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;

/// One run of a pod's container, with the probes and the `preStop` hook of its specification. A
/// probe that would make a kubelet restart the container fails the test instead.
final class PodContainer {

    /// The time that a kubelet leaves between SIGTERM and SIGKILL, whatever the grace period.
    private static final Duration MIN_GRACE = Duration.ofSeconds(2);

    private final TestMachine kubelet;
    private final JsonNode spec;
    private final String address;
    private final Process process;
    private final Probe startup;
    private final Probe readiness;
    private final Probe liveness;

    /// @param kubelet the machine from which probes and hooks are sent
    PodContainer(TestMachine kubelet, JsonNode spec, PodSandbox sandbox) throws IOException {
        this.kubelet = kubelet;
        this.spec = spec;
        address = sandbox.address();
        process = sandbox.startContainer();
        startup = new Probe("startupProbe");
        readiness = new Probe("readinessProbe");
        liveness = new Probe("livenessProbe");
    }

    boolean isRunning() {
        return process.isAlive();
    }

    /// Runs the probes that are due, and returns whether the container is ready.
    boolean probe() {
        if (!startup.isPassing) {
            startup.runIfDue();
        } else {
            readiness.runIfDue();
            liveness.runIfDue();
        }
        assertThat(startup.hasFailed() || liveness.hasFailed())
                .as("the startup or liveness probe of %s has failed", address)
                .isFalse();
        return readiness.isPassing && isRunning();
    }

    /// Like [#probe], for a pod that is terminating. A kubelet then runs only the readiness probe.
    boolean probeReadiness() {
        readiness.runIfDue();
        return readiness.isPassing && isRunning();
    }

    /// Starts the hook. Its result does not matter: a kubelet stops the container in any case.
    Process startPreStopHook(Duration grace) throws IOException {
        JsonNode hook = spec.at("/lifecycle/preStop");
        return kubelet.start(hook.isMissingNode() ? "true" : request(hook, grace.toSeconds()));
    }

    /// Sends SIGTERM, and returns the time at which a kubelet would kill the container.
    Instant terminate(Instant deadline) {
        process.children().forEach(ProcessHandle::destroy);
        Instant earliest = Instant.now().plus(MIN_GRACE);
        return deadline.isAfter(earliest) ? deadline : earliest;
    }

    /// A kubelet does not verify certificates.
    private String request(JsonNode action, long timeoutSeconds) {
        JsonNode get = action.required("httpGet");
        JsonNode port =
                spec.get("ports")
                        .valueStream()
                        .filter(each -> each.get("name").equals(get.get("port")))
                        .findFirst()
                        .orElseThrow();
        return "curl -fsSk -m %d '%s://%s:%d%s'"
                .formatted(
                        timeoutSeconds,
                        get.get("scheme").asString(),
                        address,
                        port.get("containerPort").asInt(),
                        get.get("path").asString());
    }

    private final class Probe {
        private final JsonNode probe;
        private Instant due = Instant.MIN;
        private int failures;
        private boolean isPassing;

        Probe(String name) {
            probe = spec.required(name);
        }

        void runIfDue() {
            if (Instant.now().isBefore(due)) {
                return;
            }
            due = Instant.now().plusSeconds(probe.get("periodSeconds").asInt());
            try {
                kubelet.run(request(probe, probe.get("timeoutSeconds").asInt()));
                failures = 0;
                isPassing = true;
            } catch (IOException _) {
                failures++;
                isPassing &= !hasFailed();
            }
        }

        boolean hasFailed() {
            return failures >= probe.get("failureThreshold").asInt();
        }
    }
}
