package io.mainstay.server.health;

import io.mainstay.common.NodeOutage;
import io.mainstay.head.base.status.HealthJson;
import io.mainstay.head.base.status.ProblemJson;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.Impairment;
import io.mainstay.kernel.cluster.VitalsMonitor;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ProtectionView.Scope;
import io.mainstay.registry.api.ServiceRegistry;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Lists the problems of this node, the cluster and the other nodes, each with advice. Thread-safe.
///
/// @param cluster this node's cluster membership
/// @param alarm the memory and disk alarm
/// @param vitals the vitals of all nodes
/// @param callsPaused whether calls to transaction branches and jobs are paused
/// @param clocks a message that names the skewed clocks; empty if there are none
/// @param backupFailure the reason why the last scheduled backup failed, see
///     [io.mainstay.server.backup.BackupScheduler#failure]
/// @param tierProblem see [io.mainstay.kernel.tier.TieredStorage#problem]
/// @param ready whether the node serves clients
/// @param notes notices that deserve attention even on a healthy node, without final periods
/// @param certificateExpiry the expiry of the certificate presented to clients; `null` without TLS
public record NodeHealth(
        RaftGroups groups,
        ClusterManager cluster,
        Journal journal,
        ServiceRegistry registry,
        ResourceAlarm alarm,
        VitalsMonitor vitals,
        ReplicationMonitor replication,
        ClusterFindings findings,
        boolean callsPaused,
        Supplier<String> clocks,
        Supplier<String> backupFailure,
        Supplier<String> tierProblem,
        BooleanSupplier ready,
        Supplier<List<String>> notes,
        @Nullable Supplier<Instant> certificateExpiry,
        Clock clock) {

    /// The codes of the problems that can persist and have their own alert. See [ProblemJson#code].
    static final List<String> ALERTED_CODES =
            List.of(
                    "node-away",
                    "node-impaired",
                    "outgoing-calls-paused",
                    "no-majority",
                    "groups-offline",
                    "under-replicated",
                    "data-lost",
                    "clocks-differ",
                    "backup-failed",
                    "object-store-failed",
                    "link-certificate-ends");

    /// The codes of the problems that only the affected node can detect.
    private static final Set<String> SHARED_CODES =
            Set.of(
                    "journal-failed",
                    "clients-rejected",
                    "disk-low",
                    "memory-low",
                    "outgoing-calls-paused",
                    "certificate-ends",
                    "link-certificate-ends",
                    "backup-failed",
                    "object-store-failed");

    /// The codes of the problems that another program causes, and that no node can resolve.
    private static final Set<String> APPLICATION_CODES =
            Set.of(
                    "buffers-full",
                    "circuit-breaker-open",
                    "consumer-lag-growing",
                    "dead-letters-unroutable",
                    "jobs-parked",
                    "listener-unavailable",
                    "nacos-bridge",
                    "nacos-namespace-alias",
                    "nacos-probe-not-allowed",
                    "queue-backlog-growing",
                    "queue-transactions-in-doubt",
                    "redis-script-failing",
                    "stream-topic-blocked",
                    "transactions-in-doubt",
                    "transactions-parked",
                    "transactions-stuck");

    /// A certificate that expires within this time is reported as a problem.
    static final Duration CERTIFICATE_WARNING = Duration.ofDays(14);

    public HealthJson report() {
        List<ProblemJson> problems = ownProblems(true);
        String serving = countDegrading(problems) == 0 ? "HEALTHY" : "DEGRADED";
        problems.addAll(findings.ofOtherNodes(cluster::displayName, true));
        return new HealthJson(
                ready.getAsBoolean() ? serving : "NOT_SERVING", problems, notes.get());
    }

    /// Runs the contributed checks, and sends this node's problems to the other nodes.
    public void tick() {
        boolean staysFenced =
                groups.hosted().stream()
                        .anyMatch(group -> group.isPermanentlyFenced() && !group.isRemoved());
        findings.tick(
                builtInProblems().stream()
                        .filter(
                                each ->
                                        SHARED_CODES.contains(each.code())
                                                || staysFenced
                                                        && each.code().equals("raft-group-down"))
                        .toList());
    }

    /// Ignores the problems of other nodes, so that an alert names the affected node.
    Map<String, Boolean> presenceByCode() {
        Map<String, Boolean> presence = new TreeMap<>();
        ALERTED_CODES.forEach(code -> presence.put(code, false));
        findings.codes().forEach(code -> presence.put(code, false));
        builtInProblems().forEach(problem -> presence.replace(problem.code(), true));
        findings.ofThisNodeAndCluster(false).forEach(problem -> presence.put(problem.code(), true));
        return presence;
    }

    /// Counts the problems that make this node `DEGRADED`. Those of applications and of other nodes
    /// do not, because a rolling restart waits for each node to be healthy.
    long countDegrading() {
        return countDegrading(ownProblems(false));
    }

    private static long countDegrading(List<ProblemJson> own) {
        return own.stream().filter(each -> !APPLICATION_CODES.contains(each.code())).count();
    }

    List<ProblemJson> problemsWithoutSubjects() {
        List<ProblemJson> problems = ownProblems(false);
        problems.addAll(findings.ofOtherNodes(cluster::displayName, false));
        return problems;
    }

    private List<ProblemJson> ownProblems(boolean withSubjects) {
        List<ProblemJson> problems = builtInProblems();
        problems.addAll(findings.ofThisNodeAndCluster(withSubjects));
        return problems;
    }

    private List<ProblemJson> builtInProblems() {
        List<ProblemJson> problems = new ArrayList<>();
        checkJournal(problems);
        checkOutage(problems);
        checkGroups(problems);
        checkNodes(problems);
        if (problems.stream().noneMatch(problem -> problem.code().equals("no-majority"))) {
            problems.addAll(replication.problems());
        }
        checkClocks(problems);
        checkResources(problems);
        checkImpairedNodes(problems);
        checkPausedCalls(problems);
        checkProtection(problems);
        checkCertificate(problems);
        checkPeerCertificate(problems);
        checkBackups(problems);
        checkObjectStore(problems);
        return problems;
    }

    private void checkJournal(List<ProblemJson> problems) {
        if (journal.hasFailed()) {
            problems.add(
                    new ProblemJson(
                            "journal-failed",
                            "The journal accepts no writes: the disk reported an error, so nothing is acknowledged",
                            "Find the disk error in the node's log and the system log, repair or replace the disk, and restart the node."));
        }
    }

    private void checkOutage(List<ProblemJson> problems) {
        NodeOutage outage = cluster.outages().outageOf(groups.nodeId());
        if (outage == NodeOutage.NONE) {
            return;
        }
        List<String> unlinked =
                cluster.outages().unlinkedNodes().stream().map(cluster::displayName).toList();
        problems.add(
                new ProblemJson(
                        "clients-rejected",
                        "The node %s, so it disconnects its clients"
                                .formatted(outage.description()),
                        outage == NodeOutage.NO_MAJORITY || outage == NodeOutage.MISSING_LINK
                                ? "Check that the peer port is open in both directions between it and %s. It serves again once the links are back."
                                        .formatted(GroupContents.abbreviate(unlinked))
                                : "Check its log, disk and CPU. It serves again once it keeps up."));
    }

    private void checkGroups(List<ProblemJson> problems) {
        boolean halted = false;
        List<RaftGroup> permanent = new ArrayList<>();
        List<RaftGroup> recovering = new ArrayList<>();
        for (RaftGroup group : groups.hosted()) {
            RaftGroup.GroupStatus status = group.status();
            boolean isFenced = status.role() == RaftGroup.Role.FENCED;
            if (group.isRemoved()
                    || !isFenced && replication.isInTransit(groups.nodeId(), group.id())) {
                continue;
            }
            if (!isFenced && lacksMajority(status.voters())) {
                halted |= !replication.covers(group.id());
            } else if (!status.role().hasLeader()) {
                (group.isPermanentlyFenced() ? permanent : recovering).add(group);
            }
        }
        // A failed journal stops every raft group, so advice on single groups would not help.
        if (!journal.hasFailed()) {
            groupsDown(
                    permanent,
                    "It will not recover automatically. The log names the entry or file; restart the node, and if that does not help, restore a backup.",
                    problems);
            groupsDown(
                    recovering,
                    journal.isExhausted()
                            ? "The disk is full. Free space; the node then recovers automatically."
                            : "It should recover automatically within seconds; if it does not, check the log.",
                    problems);
        }
        if (halted) {
            problems.add(
                    new ProblemJson(
                            "no-majority",
                            "Too many nodes are unreachable: Redis, ZooKeeper, etcd, Consul keys, queues, topics and transactions are unavailable. The registry, configuration and the gateway serve their last state, and accept no changes",
                            "Start the nodes that are down. The cluster resumes automatically once a majority is up."));
        }
    }

    private static void groupsDown(
            List<RaftGroup> groups, String advice, List<ProblemJson> problems) {
        if (!groups.isEmpty()) {
            RaftGroup first = groups.getFirst();
            String problem = groupsDown(first.name(), first.status().role(), groups.size() - 1);
            problems.add(new ProblemJson("raft-group-down", problem, advice));
        }
    }

    /// Builds one message for any number of groups. The first group's name is enough to find the
    /// cause in the log.
    static String groupsDown(String name, RaftGroup.Role role, int more) {
        return "Raft group %s is out of service (%s)%s: the data in %s accepts no changes, and reads can fail"
                .formatted(
                        name,
                        role,
                        more == 0 ? "" : more == 1 ? ", and one more" : ", and " + more + " more",
                        more == 0 ? "it" : "them");
    }

    /// Without a majority a raft group has no leader, even if this replica has not noticed yet.
    private boolean lacksMajority(List<Integer> voters) {
        long reachable =
                voters.stream()
                        .filter(node -> node == groups.nodeId() || cluster.isReachable(node))
                        .count();
        return reachable <= voters.size() / 2;
    }

    private void checkNodes(List<ProblemJson> problems) {
        for (ClusterMember member : cluster.members().byNode().values()) {
            // A member without an address is a missing part of a restore, see PendingPartsCheck.
            if (member.node() != groups.nodeId()
                    && !cluster.isReachable(member.node())
                    && !member.address().isEmpty()) {
                problems.add(
                        new ProblemJson(
                                "node-away",
                                "Node %s is unreachable at %s: queues whose only replica is on it are unavailable"
                                        .formatted(
                                                cluster.displayName(member.node()),
                                                member.address()),
                                "Restart it; until then 'mainstay cluster status' shows how many more nodes may be lost. If it is permanently lost, run 'mainstay cluster replace %s' to replace it with another machine."
                                        .formatted(
                                                ClusterStatusSnapshot.commandLineName(
                                                        cluster.members().names(),
                                                        member.node()))));
            }
        }
    }

    private void checkClocks(List<ProblemJson> problems) {
        String skew = clocks.get();
        if (!skew.isEmpty()) {
            problems.add(
                    new ProblemJson(
                            "clocks-differ",
                            withoutFinalPeriod(skew),
                            "Synchronize the clocks with NTP; no restart is needed. Until then the cluster uses the time of the majority."));
        }
    }

    private void checkResources(List<ProblemJson> problems) {
        if (alarm.isDiskLow()) {
            problems.add(
                    new ProblemJson(
                            "disk-low",
                            "Free disk space is below the watermark, so publishers are blocked and changes are rejected",
                            "Free space on the disk of the data directory, or let consumers drain their queues: 'mainstay queue list --sort bytes' shows the largest."));
        }
        if (alarm.memory().isLow()) {
            problems.add(
                    new ProblemJson(
                            "memory-low",
                            "Memory is low, so publishers are blocked: "
                                    + alarm.memory().describe(),
                            "Look for clients with many unacked deliveries and for long-running transactions, or give the node more memory."));
        }
    }

    /// Skips this node's own disk and memory, which are reported as separate problems.
    private void checkImpairedNodes(List<ProblemJson> problems) {
        vitals.impairedNodes()
                .forEach(
                        (node, impairments) -> {
                            if (node != groups.nodeId()) {
                                problems.add(impaired(node, impairments));
                            } else if (impairments.contains(Impairment.SLOW)) {
                                problems.add(impaired(node, Set.of(Impairment.SLOW)));
                            }
                        });
        if (groups.isQuorumDiskLow()) {
            problems.add(
                    new ProblemJson(
                            "quorum-disk-low",
                            "A majority of replicas is low on disk, so publishers are blocked and changes are rejected on all nodes",
                            "Free disk space on those nodes, or let consumers drain their queues."));
        }
    }

    private ProblemJson impaired(int node, Set<Impairment> impairments) {
        return new ProblemJson(
                "node-impaired",
                "Node %s is %s, so it leads no raft group that a healthier node can lead"
                        .formatted(cluster.displayName(node), Impairment.describe(impairments)),
                impairments.equals(Set.of(Impairment.SLOW))
                        ? "Check its CPU, disk and network. It leads again once it keeps up."
                        : "Run 'mainstay status' against that node for details. It leads again once its alarm has cleared.");
    }

    private void checkPausedCalls(List<ProblemJson> problems) {
        if (callsPaused) {
            problems.add(
                    new ProblemJson(
                            "outgoing-calls-paused",
                            "Outgoing calls are paused: no transaction advances and no job runs",
                            "Restart the node without --pause-outgoing-calls when it may call your services."));
        }
    }

    private void checkProtection(List<ProblemJson> problems) {
        var view = registry.protection();
        Scope tripped =
                view.global().tripped()
                        ? view.global()
                        : view.services().stream().filter(Scope::tripped).findFirst().orElse(null);
        if (tripped != null) {
            problems.add(
                    new ProblemJson(
                            "evictions-held",
                            withoutFinalPeriod(tripped.explanation()),
                            "If the network between the instances and this node is broken, repair it; if they are really down, run 'mainstay registry release' to evict them."));
        }
    }

    /// Clients embed a problem in a longer text and add their own punctuation.
    private static String withoutFinalPeriod(String message) {
        return message.endsWith(".") ? message.substring(0, message.length() - 1) : message;
    }

    private void checkCertificate(List<ProblemJson> problems) {
        if (certificateExpiry == null) {
            return;
        }
        long remainingMs = certificateExpiry.get().toEpochMilli() - clock.wallMs();
        if (remainingMs < CERTIFICATE_WARNING.toMillis()) {
            problems.add(
                    new ProblemJson(
                            "certificate-ends",
                            remainingMs < 0
                                    ? "The node's certificate has expired, so clients reject it"
                                    : "The node's certificate expires in %d days"
                                            .formatted(Duration.ofMillis(remainingMs).toDays()),
                            "Install a new certificate at the path in 'tls.certificate', and its key at 'tls.key'."));
        }
    }

    private void checkBackups(List<ProblemJson> problems) {
        String failure = backupFailure.get();
        if (!failure.isEmpty()) {
            problems.add(
                    new ProblemJson(
                            "backup-failed",
                            "The scheduled backup failed: " + failure,
                            "It is retried every ten minutes. Check that the directory in 'backup.folder', or the object store, is writable by the node and has enough free space."));
        }
    }

    /// The peer certificate renews automatically, so it is close to expiry only if renewal fails.
    private void checkPeerCertificate(List<ProblemJson> problems) {
        Instant expiry = cluster.certificateExpiry();
        if (expiry != null
                && expiry.isBefore(
                        Instant.ofEpochMilli(clock.wallMs()).plus(CERTIFICATE_WARNING))) {
            problems.add(
                    new ProblemJson(
                            "link-certificate-ends",
                            "This node's peer certificate expires on %s and could not be renewed; after that, the other nodes will reject this node"
                                    .formatted(expiry),
                            "Search the log for 'Cannot renew'. Renewal is retried every second, so fix the cause: usually a wrong clock or a read-only data directory."));
        }
    }

    private void checkObjectStore(List<ProblemJson> problems) {
        String problem = tierProblem.get();
        if (!problem.isEmpty()) {
            problems.add(
                    new ProblemJson(
                            "object-store-failed",
                            "Tiered storage is impaired: " + problem,
                            "Check the object store and this node's 'object-store' settings. Meanwhile new data stays on the local disk, and reads of evicted data wait."));
        }
    }
}
