package io.mainstay.server.health;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.head.base.status.ProblemJson;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Runs this node's [HealthChecks] and keeps the findings of all nodes.
///
/// A node sends its findings to all others at each tick while it has any, and once more when they
/// have cleared, so a healthy cluster sends nothing. Findings that are not renewed expire.
///
/// Thread-safe, except for [#tick].
public final class ClusterFindings {

    public static final Duration TICK = Duration.ofSeconds(2);

    static final Duration EXPIRY = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterFindings.class);

    private static final RpcMethod<List<HealthFinding>, Boolean> REPORT =
            new RpcMethod<>(
                    RpcMethod.Numbers.HEALTH_FINDINGS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(HealthFinding.class).list(),
                    RpcMethod.ACK);

    private record Report(List<HealthFinding> findings, long receivedNanos) {}

    private final HealthChecks checks;
    private final PeerRpc rpc;
    private final Clock clock;
    private final Map<Integer, Report> remote = new ConcurrentSkipListMap<>();
    private volatile List<HealthFinding> local = List.of();
    private boolean hadFindings;

    public ClusterFindings(HealthChecks checks, PeerRpc rpc, Clock clock) {
        this.checks = checks;
        this.rpc = rpc;
        this.clock = clock;
        rpc.serve(
                REPORT,
                (node, findings, done) -> {
                    remote.put(node, new Report(findings, clock.nanoTime()));
                    done.accept(true);
                });
    }

    /// @param nodeProblems further problems of this node that the others should report
    void tick(List<ProblemJson> nodeProblems) {
        remote.values()
                .removeIf(report -> clock.nanoTime() - report.receivedNanos > EXPIRY.toNanos());
        local = runChecks();
        List<HealthFinding> all =
                Stream.concat(nodeProblems.stream().map(HealthFinding::ofNode), local.stream())
                        .toList();
        if (hadFindings || !all.isEmpty()) {
            rpc.transport().others().forEach(node -> rpc.call(node, REPORT, all, _ -> {}));
        }
        hadFindings = !all.isEmpty();
    }

    private List<HealthFinding> runChecks() {
        List<HealthFinding> findings = new ArrayList<>();
        for (HealthChecks.Registration check : checks.all()) {
            try {
                List<String> subjects = check.subjects().get();
                if (!subjects.isEmpty()) {
                    findings.add(HealthFinding.of(check, subjects));
                }
            } catch (RuntimeException e) {
                LOG.warn("Health check {} failed; keeping its last result", check.code(), e);
                local.stream()
                        .filter(last -> last.code().equals(check.code()))
                        .forEach(findings::add);
            }
        }
        return findings;
    }

    List<String> codes() {
        return checks.all().stream().map(HealthChecks.Registration::code).toList();
    }

    /// Returns the findings about this node, and the merged findings about replicated objects.
    List<ProblemJson> ofThisNodeAndCluster(boolean withSubjects) {
        Map<String, HealthFinding> byCode = new TreeMap<>();
        Stream<HealthFinding> reported =
                remote.values().stream()
                        .flatMap(report -> report.findings.stream())
                        .filter(finding -> !finding.isNodeScoped());
        Stream.concat(local.stream(), reported)
                .forEach(finding -> byCode.merge(finding.code(), finding, HealthFinding::merge));
        return byCode.values().stream().map(finding -> finding.toJson("", withSubjects)).toList();
    }

    /// Returns the findings about other nodes. Nodes with the same finding share one problem.
    List<ProblemJson> ofOtherNodes(IntFunction<String> nodeName, boolean withSubjects) {
        Map<HealthFinding, List<String>> nodes = new LinkedHashMap<>();
        remote.forEach(
                (node, report) -> {
                    for (HealthFinding finding : report.findings) {
                        if (finding.isNodeScoped()) {
                            nodes.computeIfAbsent(finding, _ -> new ArrayList<>())
                                    .add(nodeName.apply(node));
                        }
                    }
                });
        List<ProblemJson> problems = new ArrayList<>();
        nodes.forEach(
                (finding, names) -> {
                    String noun = names.size() == 1 ? "Node " : "Nodes ";
                    problems.add(
                            finding.toJson(
                                    noun + GroupContents.abbreviate(names) + ": ", withSubjects));
                });
        return problems;
    }
}
