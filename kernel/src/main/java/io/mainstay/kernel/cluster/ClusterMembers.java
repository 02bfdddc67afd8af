package io.mainstay.kernel.cluster;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// The members of the cluster and the open invitations, each of which lets one node join with a
/// token. Immutable.
///
/// @param byNode the members by raft id
/// @param invitations the invitations by token hash
/// @param former the data directory ids of removed members, by raft id, since voter sets still
///     refer to them
/// @param lastNode the highest raft id ever assigned
/// @param authority the encoded CA, see [MemberCommand.InitCa]; null until the first invitation
/// @param otherAuthority the second trusted CA, see [MemberCommand.RotateCa]; null except during a
///     rotation
public record ClusterMembers(
        SortedMap<Integer, ClusterMember> byNode,
        SortedMap<String, Invitation> invitations,
        SortedMap<Integer, String> former,
        int lastNode,
        byte @Nullable [] authority,
        byte @Nullable [] otherAuthority) {

    /// @param endMs the expiry, in the raft group's time
    /// @param directory the id of the data directory that joined with it; empty while unused. That
    ///     node may retry, since the response may have been lost
    public record Invitation(long endMs, String directory) {}

    public static final ClusterMembers NONE =
            new ClusterMembers(new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), 0, null, null);

    public ClusterMembers {
        byNode = Collections.unmodifiableSortedMap(new TreeMap<>(byNode));
        invitations = Collections.unmodifiableSortedMap(new TreeMap<>(invitations));
        former = Collections.unmodifiableSortedMap(new TreeMap<>(former));
    }

    /// Returns the member with this data directory id, or null.
    public @Nullable ClusterMember findByDirectory(String directory) {
        for (ClusterMember member : byNode.values()) {
            if (member.directory().equals(directory)) {
                return member;
            }
        }
        return null;
    }

    /// Returns the data directory id of a present or former member, or null.
    public @Nullable String directoryOf(int node) {
        ClusterMember member = byNode.get(node);
        return member == null ? former.get(node) : member.directory();
    }

    /// Returns a node's configured name, or its id if it has none.
    public String nameOf(int node) {
        ClusterMember member = byNode.get(node);
        return member == null || member.name().isEmpty() ? "" + node : member.name();
    }

    /// Returns the name of a node without `node.id`. Release 0.2.0 named them all `node-1`, and those
    /// keep that name, which their monitoring and their backup files use.
    String defaultNameOf(int node) {
        return nameOf(node).equals("node-1") ? "node-1" : "node-" + node;
    }

    /// The `node.id` of each member, by raft id.
    public Map<Integer, String> names() {
        Map<Integer, String> names = new TreeMap<>();
        byNode.forEach((node, member) -> names.put(node, member.name()));
        return names;
    }

    /// Returns the addresses of the members other than `node`, without [placeholders][PendingParts].
    Map<Integer, String> peerAddressesOf(int node) {
        Map<Integer, String> addresses = new TreeMap<>();
        byNode.forEach((id, member) -> addresses.put(id, member.address()));
        addresses.remove(node);
        addresses.values().removeIf(String::isEmpty);
        return addresses;
    }

    /// Returns the smallest size that a node other than `self` has reported, even if it is down now;
    /// `Long.MAX_VALUE` if there is none.
    long smallestOfPeers(int self, ToLongFunction<ClusterMember> size) {
        return byNode.values().stream()
                .filter(member -> member.node() != self)
                .mapToLong(size)
                .filter(bytes -> bytes > 0)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    ClusterMembers with(ClusterMember member) {
        TreeMap<Integer, ClusterMember> all = new TreeMap<>(byNode);
        all.put(member.node(), member);
        return new ClusterMembers(
                all,
                invitations,
                former,
                Math.max(lastNode, member.node()),
                authority,
                otherAuthority);
    }

    ClusterMembers without(int node) {
        TreeMap<Integer, ClusterMember> all = new TreeMap<>(byNode);
        ClusterMember left = all.remove(node);
        TreeMap<Integer, String> removed = new TreeMap<>(former);
        if (left != null) {
            removed.put(node, left.directory());
        }
        return new ClusterMembers(all, invitations, removed, lastNode, authority, otherAuthority);
    }

    ClusterMembers with(SortedMap<String, Invitation> open) {
        return new ClusterMembers(byNode, open, former, lastNode, authority, otherAuthority);
    }

    ClusterMembers with(byte[] secret) {
        return with(secret, null);
    }

    ClusterMembers with(byte[] certifying, byte @Nullable [] other) {
        return new ClusterMembers(byNode, invitations, former, lastNode, certifying, other);
    }

    void write(FieldWriter out) {
        out.number(lastNode).bytesOrNull(authority).number(byNode.size());
        byNode.values().forEach(member -> ClusterMember.CODEC.write(out, member));
        out.number(invitations.size());
        invitations.forEach(
                (token, each) -> out.text(token).number(each.endMs).text(each.directory));
        out.number(former.size());
        former.forEach((node, directory) -> out.number(node).text(directory));
        if (otherAuthority != null) {
            // Releases that do not read this field do not support the format level that a CA
            // rotation requires.
            out.bytesOrNull(otherAuthority);
        }
    }

    static ClusterMembers read(FieldReader in) {
        int last = (int) in.number();
        byte[] authority = in.bytesOrNull();
        TreeMap<Integer, ClusterMember> all = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            ClusterMember member = ClusterMember.CODEC.read(in);
            all.put(member.node(), member);
        }
        TreeMap<String, Invitation> invitations = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            invitations.put(in.text(), new Invitation(in.number(), in.text()));
        }
        TreeMap<Integer, String> former = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            former.put((int) in.number(), in.text());
        }
        return new ClusterMembers(
                all, invitations, former, last, authority, in.hasMore() ? in.bytesOrNull() : null);
    }
}
