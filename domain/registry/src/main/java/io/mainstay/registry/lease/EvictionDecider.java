package io.mainstay.registry.lease;

import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.lease.InstanceProbe.ProbeResult;
import io.mainstay.registry.lease.LeaseTable.ServiceLeases;
import io.mainstay.registry.lease.ServiceLeaseTracker.ExpiredLease;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Decides which instances to evict and which evictions to suspend, from the leases and the current
/// time. Has no clock and does no I/O. Not thread-safe.
///
/// - A lease expires exactly its duration after the last heartbeat, plus credit for time in which
///   this server was not receiving heartbeats.
/// - A single missing instance is considered dead. Many missing at once suggest a network fault, so
///   their evictions are suspended, by the per-service rule or the global rule
///   ([ProtectionConfig]).
/// - The instances of a failed host are still considered dead: if few hosts are missing and others
///   have sent heartbeats since, the network is healthy ([HostFailureDetector]).
/// - An instance whose eviction is suspended gets an [InstanceProbe]; a refused connection confirms
///   that it is dead. Otherwise the suspension ends when heartbeats resume, or after a time limit.
/// - Instances that are confirmed dead are evicted when their leases expire, however many there
///   are.
/// - In a cluster, each node decides for the raft groups that it leads, using the heartbeats that
///   its peers forward ([PeerHeartbeatTracker]). Eviction protection uses the counts of all nodes.
///
/// All times are monotonic nanoseconds.
public final class EvictionDecider {
    private static final long NANOS = 1_000_000L;

    /// Time between two calls of [#tick].
    public static final long TICK_MS = 100;

    /// A tick that is late by more than this means that the server stalled.
    public static final long STALL_THRESHOLD_MS = 200;

    /// @param evictions slots that no longer accept heartbeats; the caller must propose their
    ///     eviction or call [LeaseSlot#restartLease]
    /// @param probes slots to probe; report each result to [#onProbeResult]
    /// @param scopes the global scope (name `*`) first, then the tripped services by name
    /// @param deadHosts failed hosts, as named by [InstanceHostResolver]
    /// @param lostNodes raft ids of cluster nodes that stopped sending heartbeat batches
    /// @param localCounts this node's contribution to the cluster-wide counts
    /// @param hosts host liveness according to this node's leases, for the other nodes; empty
    ///     unless evictions may be suspended on some node
    public record Decision(
            List<LeaseSlot> evictions,
            List<LeaseSlot> probes,
            List<Scope> scopes,
            Set<String> deadHosts,
            Set<Integer> lostNodes,
            LeaseCounts localCounts,
            List<HostLiveness> hosts) {}

    /// @param service an empty namespace and `*` for the global scope
    /// @param trippedAt meaningful only if tripped
    public record Scope(
            ServiceName service,
            boolean tripped,
            int expected,
            int missing,
            long trippedAt,
            String explanation) {}

    public static final ServiceName ALL = new ServiceName("", "*");

    private final ProtectionConfig config;
    private final TreeMap<ServiceName, ServiceLeaseTracker> trackers = new TreeMap<>();
    private final ProtectionAlarm globalAlarm = new ProtectionAlarm();
    private final PeerHeartbeatTracker peers = new PeerHeartbeatTracker();
    private boolean enabled;
    private boolean suspendedElsewhere;
    private boolean ticked;
    private long lastTick;
    private int probesInFlight;

    public EvictionDecider(ProtectionConfig config) {
        this.config = config;
        this.enabled = config.enabled();
    }

    /// Applies the operator's protection switch. Protection stays off if the configuration disables
    /// it.
    public void setEnabled(boolean enable) {
        enabled = enable && config.enabled();
    }

    public boolean isEnabled() {
        return enabled;
    }

    /// Returns the tracker to which the caller reports the heartbeat batches of other nodes.
    public PeerHeartbeatTracker peers() {
        return peers;
    }

    /// Ends protection for the currently missing instances of one service, so that they are evicted
    /// immediately.
    public void resumeEvictions(ServiceLeases leases, long now) {
        for (LeaseSlot slot : leases.byInstanceId().values()) {
            LeaseSlot.State state = slot.inspect(peers.evaluationTime(slot, now));
            if (state != null && state.missing()) {
                slot.confirmDead();
            }
        }
        ServiceLeaseTracker tracker = trackers.get(leases.name());
        if (tracker != null) {
            tracker.alarm.reset();
        }
    }

    public void onProbeResult(LeaseSlot slot, ProbeResult verdict) {
        probesInFlight--;
        slot.onProbeResult(verdict);
    }

    /// @param services the services whose raft group this node leads
    public Decision tick(long now, Collection<ServiceLeases> services) {
        long lateNanos = ticked ? now - lastTick - TICK_MS * NANOS : 0;
        ticked = true;
        lastTick = now;
        if (lateNanos > STALL_THRESHOLD_MS * NANOS) {

            peers.onLocalStall(lateNanos);
        }
        if (peers.stalls.isDue(now)) {
            peers.stalls.credit(now, services);
        }
        Set<Integer> lostNodes = peers.expireLostNodes(now, services);
        Counts counts = count(now, services);
        if (counts.localCounts().missing() > 0 && peers.stalls.credit(now, services)) {
            counts = count(now, services);
        }
        boolean maySuspend = enabled && maySuspend(counts);
        List<HostLiveness> hosts =
                maySuspend || enabled && suspendedElsewhere ? hosts(now, services) : List.of();
        Set<String> deadHosts =
                maySuspend && counts.hasNewExpiry()
                        ? confirmDeadHosts(now, services, hosts)
                        : Set.of();
        if (!deadHosts.isEmpty()) {
            counts = count(now, services);
        }
        updateAlarms(now, counts);
        Actions actions = decide(now, counts);
        return new Decision(
                actions.evictions(),
                actions.probes(),
                actions.scopes(),
                deadHosts,
                lostNodes,
                counts.localCounts(),
                hosts);
    }

    private record Actions(List<LeaseSlot> evictions, List<LeaseSlot> probes, List<Scope> scopes) {}

    /// @param localCounts counts over this node's leases
    /// @param all counts including the other nodes
    /// @param hasNewExpiry whether a lease has expired on this node whose instance is not confirmed
    ///     dead
    private record Counts(LeaseCounts localCounts, LeaseCounts all, boolean hasNewExpiry) {

        int expected() {
            return all.expected();
        }

        int missing() {
            return all.missing();
        }
    }

    private Counts count(long now, Collection<ServiceLeases> services) {
        int expected = 0;
        int missing = 0;
        int servicesWithMissing = 0;
        boolean hasNewExpiry = false;
        Set<ServiceName> present = new HashSet<>();
        for (ServiceLeases service : services) {
            ServiceLeaseTracker tracker =
                    trackers.computeIfAbsent(service.name(), _ -> new ServiceLeaseTracker());
            tracker.count(now, service, peers, config);
            present.add(service.name());
            expected += tracker.expected;
            missing += tracker.missing;
            servicesWithMissing += tracker.missing > 0 ? 1 : 0;
            hasNewExpiry |= tracker.hasNewExpiry();
        }
        trackers.keySet().retainAll(present);
        LeaseCounts local = new LeaseCounts(expected, missing, servicesWithMissing);
        return new Counts(local, local.plus(peers.counts()), hasNewExpiry);
    }

    private boolean maySuspend(Counts counts) {
        return globalAlarm.isTripped()
                || exceedsThreshold(counts)
                || trackers.values().stream()
                        .anyMatch(
                                tracker ->
                                        tracker.alarm.isTripped()
                                                || exceedsThreshold(tracker, counts));
    }

    private boolean exceedsThreshold(Counts counts) {
        return counts.missing() >= config.globalMin()
                && counts.missing() > config.globalRatio() * counts.expected();
    }

    private boolean exceedsThreshold(ServiceLeaseTracker tracker, Counts counts) {
        int otherServicesWithMissing =
                counts.all().servicesWithMissing() - (tracker.missing > 0 ? 1 : 0);
        boolean ratioExceeded =
                tracker.expected >= config.serviceMin()
                        && tracker.missing > config.serviceRatio() * tracker.expected;
        boolean smallServiceAllMissing =
                tracker.expected >= config.smallServiceMin()
                        && tracker.missing == tracker.expected
                        && otherServicesWithMissing > 0;
        return ratioExceeded || smallServiceAllMissing;
    }

    /// Records whether another node has suspended evictions. That node then needs this node's host
    /// liveness data.
    public void setSuspendedElsewhere(boolean suspended) {
        suspendedElsewhere = suspended;
    }

    private List<HostLiveness> hosts(long now, Collection<ServiceLeases> services) {
        InstanceHostResolver resolver = new InstanceHostResolver(services);
        Map<String, HostLiveness> hosts = new HashMap<>();
        forEachNotConfirmedDead(
                services,
                now,
                (slot, state) ->
                        hosts.merge(
                                resolver.hostOf(slot),
                                HostLiveness.of(
                                        resolver.hostOf(slot),
                                        state.missing(),
                                        state.lastHeartbeat(),
                                        slot.dueNanos(state.lastHeartbeat()),
                                        peers.evaluationTime(slot, now)),
                                HostLiveness::merge));
        return List.copyOf(hosts.values());
    }

    /// Finds failed hosts and confirms their missing instances as dead. Uses the data of all nodes,
    /// because this node may lead only a few services.
    private Set<String> confirmDeadHosts(
            long now, Collection<ServiceLeases> services, List<HostLiveness> local) {
        InstanceHostResolver resolver = new InstanceHostResolver(services);
        Map<String, HostLiveness> hosts = new HashMap<>();
        local.forEach(host -> hosts.put(host.host(), host));
        peers.hosts().forEach(host -> hosts.merge(host.host(), host, HostLiveness::merge));
        Set<String> dead = HostFailureDetector.findDeadHosts(hosts.values(), config.globalRatio());
        if (!dead.isEmpty()) {
            forEachNotConfirmedDead(
                    services,
                    now,
                    (slot, state) -> {
                        if (state.missing() && dead.contains(resolver.hostOf(slot))) {
                            slot.confirmDead();
                        }
                    });
        }
        return dead;
    }

    private void forEachNotConfirmedDead(
            Collection<ServiceLeases> services,
            long now,
            BiConsumer<LeaseSlot, LeaseSlot.State> action) {
        for (ServiceLeases service : services) {
            for (LeaseSlot slot : service.byInstanceId().values()) {
                LeaseSlot.State state = slot.inspect(peers.evaluationTime(slot, now));
                if (state != null && !slot.isConfirmedDead(state.lastHeartbeat())) {
                    action.accept(slot, state);
                }
            }
        }
    }

    private void updateAlarms(long now, Counts counts) {
        if (!enabled) {
            globalAlarm.reset();
            trackers.values().forEach(tracker -> tracker.alarm.reset());
            return;
        }
        globalAlarm.update(
                now,
                exceedsThreshold(counts),
                counts.hasNewExpiry(),
                counts.expected(),
                counts.missing(),
                config);
        for (ServiceLeaseTracker tracker : trackers.values()) {
            tracker.alarm.update(
                    now,
                    exceedsThreshold(tracker, counts),
                    tracker.hasNewExpiry(),
                    tracker.expected,
                    tracker.missing,
                    config);
        }
    }

    private Actions decide(long now, Counts counts) {
        List<LeaseSlot> evictions = new ArrayList<>();
        List<LeaseSlot> probes = new ArrayList<>();
        List<Scope> scopes = new ArrayList<>();
        scopes.add(scope(ALL, globalAlarm, counts.expected(), counts.missing()));
        trackers.forEach(
                (name, tracker) -> {
                    Scope local = scope(name, tracker.alarm, tracker.expected, tracker.missing);
                    if (local.tripped()) {
                        scopes.add(local);
                    }
                    String suspendReason =
                            local.tripped()
                                    ? local.explanation()
                                    : globalAlarm.isTripped()
                                            ? scopes.getFirst().explanation()
                                            : "";
                    decide(now, tracker, suspendReason, evictions, probes);
                });
        return new Actions(evictions, probes, scopes);
    }

    private void decide(
            long now,
            ServiceLeaseTracker tracker,
            String suspendReason,
            List<LeaseSlot> evictions,
            List<LeaseSlot> probes) {
        for (ExpiredLease expired : tracker.expired) {
            LeaseSlot slot = expired.slot();
            boolean confirmedDead = slot.isConfirmedDead(expired.seenHeartbeat());
            if (!suspendReason.isEmpty() && !confirmedDead) {
                slot.suspendEviction(now, suspendReason);
                probe(now, slot, probes);
            } else if (slot.beginEviction(expired.seenHeartbeat())) {
                if (!confirmedDead) {
                    tracker.recordUnconfirmedEviction(now);
                }
                evictions.add(slot);
            }
        }
    }

    private void probe(long now, LeaseSlot slot, List<LeaseSlot> probes) {
        boolean due = !slot.probed || now - slot.probedAt >= config.probeIntervalMs() * NANOS;
        if (due && !slot.probing && probesInFlight < config.probeConcurrency()) {
            probesInFlight++;
            slot.probing = true;
            slot.probed = true;
            slot.probedAt = now;
            probes.add(slot);
        }
    }

    private Scope scope(ServiceName name, ProtectionAlarm alarm, int expected, int missing) {
        String explanation =
                alarm.isTripped()
                        ? "%d of %d instances of %s stopped sending heartbeats at the same time. Evictions are suspended until less than %d %% are missing for %d s, a probe connection is refused, or %d s have passed."
                                .formatted(
                                        alarm.peakMissing(),
                                        alarm.expectedAtPeak(),
                                        name.equals(ALL) ? "all services" : name.service(),
                                        Math.round(config.clearRatio() * 100),
                                        config.clearAfterMs() / 1000,
                                        config.maxSuspendMs() / 1000)
                        : "";
        return new Scope(
                name, alarm.isTripped(), expected, missing, alarm.trippedAt(), explanation);
    }
}
