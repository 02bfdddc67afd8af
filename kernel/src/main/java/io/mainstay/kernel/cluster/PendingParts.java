package io.mainstay.kernel.cluster;

import java.util.List;
import java.util.TreeMap;

/// Tracks the parts of a restore that the cluster still lacks, as flags of its members.
///
/// ```
/// placeholder ── JoinAsPart ──▶ joined ── the node publishes its start ──▶ ordinary member
/// ```
/// A placeholder has a raft id and hosts its part's groups, but has no address. All other code
/// therefore treats a missing part as a node that is down.
public record PendingParts(ClusterMembers members) {

    public static ClusterMember placeholder(int node, RestorePart part, String release, int level) {
        String name = "part-" + part.number();
        return new ClusterMember(node, name, name, "", new TreeMap<>(), "", release, level)
                .withPendingPart(part);
    }

    /// Returns the parts whose node has not started yet.
    public List<RestorePart> all() {
        return members.byNode().values().stream()
                .flatMap(member -> member.pendingPart().stream())
                .toList();
    }

    public boolean isEmpty() {
        return all().isEmpty();
    }

    /// Returns the member whose place a node with this part takes, or the reason why there is none.
    ///
    /// @param directory the node's directory id, by which a retry is recognized
    MemberOutcome findPlace(RestorePart part, String directory) {
        for (ClusterMember member : members.byNode().values()) {
            if (member.pendingPart().filter(part::equals).isPresent()
                    && (member.address().isEmpty() || member.directory().equals(directory))) {
                return new MemberOutcome.Done(member);
            }
        }
        return new MemberOutcome.Rejected(describeMismatch(part));
    }

    private String describeMismatch(RestorePart part) {
        if (isEmpty()) {
            return "It holds part %s of a restore, but the cluster is not waiting for any part. To add a node, start it with an empty data directory."
                    .formatted(part.label());
        }
        RestorePart expected = all().getFirst();
        if (expected.count() != part.count()) {
            return "It holds part %s, but the cluster is restored in %d parts. Restore it again into an empty directory."
                    .formatted(part.label(), expected.count());
        }
        if (!expected.backup().equals(part.backup())) {
            return "It holds a part of another backup (%s) than the cluster (%s). Restore it again into an empty directory."
                    .formatted(part.backup(), expected.backup());
        }
        return "Part %s has already joined from another data directory, or was removed. The cluster is waiting for %s."
                .formatted(
                        part.label(),
                        String.join(", ", all().stream().map(RestorePart::label).toList()));
    }
}
