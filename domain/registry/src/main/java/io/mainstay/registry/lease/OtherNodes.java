package io.mainstay.registry.lease;

import io.mainstay.registry.lease.LeaseTable.ServiceLeases;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// What the [LeaseDecider] knows of the other nodes that pass beats on. No clock; one thread. Times are monotonic nanoseconds of this node.
///
/// - An instance is judged by the last complete word of the node that hears it, so a slow link or a long way ends no lease.
/// - A node that says nothing for [#GONE_MS] is gone: what beat through it gets a whole lease from that moment, with credit for clients that back off, and is
///   judged by this node's time until somebody hears it again.
/// - A node that stood still says so; its clients could not beat meanwhile.
public final class OtherNodes {
    private static final long NANOS = 1_000_000L;

    /// Nodes that know an instance speak every [LeaseDecider#TICK_MS], others twice a second.
    public static final long GONE_MS = 2_000;

    private final TreeMap<Integer, Heard> nodes = new TreeMap<>();
    private final TreeMap<Integer, NodeClock> clocks = new TreeMap<>();

    /// @param at its last word
    /// @param completeAt its last word that left no beat behind
    /// @param complete how many such words there were
    private record Heard(
            long at, long completeAt, long complete, LeaseCounts counts, List<HostFacts> hosts) {}

    /// When a word was sent, in the time of this node.
    ///
    /// @param sentNanos by the clock of `node`
    public long sentAt(int node, long sentNanos, long arrivedNanos) {
        return clocks.computeIfAbsent(node, _ -> new NodeClock(sentNanos, arrivedNanos))
                .here(sentNanos, arrivedNanos);
    }

    /// A node told its beats, which are in their slots by now.
    ///
    /// @param sentAt see [#sentAt]
    /// @param complete whether these were all that it had
    /// @param counts of the leases that it leads
    /// @param hosts of these leases, in the time of this node
    public void heard(
            int node,
            long now,
            long sentAt,
            boolean complete,
            LeaseCounts counts,
            List<HostFacts> hosts) {
        Heard before = nodes.getOrDefault(node, new Heard(now, sentAt, 0, counts, hosts));
        nodes.put(
                node,
                complete
                        ? new Heard(now, sentAt, before.complete() + 1, counts, hosts)
                        : new Heard(now, before.completeAt(), before.complete(), counts, hosts));
    }

    /// How much each node has said, for [#haveAnsweredSince].
    SortedMap<Integer, Long> marks() {
        TreeMap<Integer, Long> marks = new TreeMap<>();
        nodes.forEach((node, heard) -> marks.put(node, heard.complete()));
        return marks;
    }

    /// Whether everybody told all that he had heard when `marks` were taken. The first word after it may have been under way; the next one began when that was
    /// answered. Who is gone is not waited for.
    boolean haveAnsweredSince(SortedMap<Integer, Long> marks) {
        return marks.entrySet().stream()
                .allMatch(
                        mark -> {
                            Heard heard = nodes.get(mark.getKey());
                            return heard == null || heard.complete() >= mark.getValue() + 2;
                        });
    }

    /// Its clients could not beat for `stallNanos`.
    public void stoodStill(
            int node, long stallNanos, long now, Collection<ServiceLeases> services) {
        for (ServiceLeases service : services) {
            for (LeaseSlot slot : service.byInstanceId().values()) {
                if (slot.node() == node) {
                    slot.stalled(stallNanos, now);
                }
            }
        }
    }

    /// This node stood still itself and heard nobody.
    void missed(long nanos) {
        nodes.replaceAll(
                (_, heard) ->
                        new Heard(
                                heard.at() + nanos,
                                heard.completeAt() + nanos,
                                heard.complete(),
                                heard.counts(),
                                heard.hosts()));
    }

    /// Gives a whole lease to what beat through nodes that are gone; returns these.
    Set<Integer> endGone(long now, Collection<ServiceLeases> services) {
        Set<Integer> gone = new HashSet<>();
        nodes.forEach(
                (node, heard) -> {
                    if (now - heard.at() > GONE_MS * NANOS) {
                        gone.add(node);
                    }
                });
        if (!gone.isEmpty()) {
            nodes.keySet().removeAll(gone);
            clocks.keySet().removeAll(gone);
            for (ServiceLeases service : services) {
                for (LeaseSlot slot : service.byInstanceId().values()) {
                    if (slot.mayBeatAt(gone)) {
                        slot.graceAfter(GONE_MS * NANOS, now);
                        // Else a node that comes and goes would keep its dead alive.
                        slot.leaveNode();
                    }
                }
            }
        }
        return gone;
    }

    /// The moment at which the silence of an instance is measured.
    long judgedAt(LeaseSlot slot, long now) {
        Heard heard = nodes.get(slot.node());
        return heard == null ? now : heard.completeAt();
    }

    /// What the others know of the machines of the instances that they lead.
    Stream<HostFacts> hosts() {
        return nodes.values().stream().flatMap(heard -> heard.hosts().stream());
    }

    LeaseCounts counts() {
        return nodes.values().stream()
                .map(Heard::counts)
                .reduce(LeaseCounts.NONE, LeaseCounts::and);
    }
}
