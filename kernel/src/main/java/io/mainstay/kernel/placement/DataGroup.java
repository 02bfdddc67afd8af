package io.mainstay.kernel.placement;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/// The intended placement of one data group. The group's own log holds its actual voters, which
/// follow this intent. Immutable; the lists hold sorted node ids.
///
/// @param factor the replication factor: 1, 3 or 5. A small cluster has fewer replicas, and
///     one with a higher [minimum][DataGroups#minFactor] has more
/// @param version grows with each change of `replicas`; a command for an older one has no effect
/// @param replicas the wanted voters; empty until the group [is adopted][#isAdopted]
/// @param catchingUp those of `replicas` that have not yet reported a complete replica, and
///     therefore are not voters
/// @param outgoing the nodes that keep their replica only until the move is complete
/// @param moving whether the voters may differ from `replicas`
/// @param leader the preferred leader, or -1 if the group is not adopted or has lost its quorum.
///     While the group is being created, the node that bootstraps it
@Encoded
public record DataGroup(
        int id,
        int factor,
        State state,
        long version,
        List<Integer> replicas,
        List<Integer> catchingUp,
        List<Integer> outgoing,
        boolean moving,
        int leader) {

    public static final FieldCodec<DataGroup> CODEC = FieldCodec.of(DataGroup.class);

    /// The lifecycle of a data group.
    public enum State implements NumberedEnum {
        /// Holds no data and gets none, until all its replicas are voters.
        CREATING(1),
        ACTIVE(2),
        /// Every node with a replica was removed from the cluster. The group is never recreated.
        LOST(3);

        private final int number;

        State(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    public DataGroup {
        replicas = sorted(replicas);
        catchingUp = sorted(catchingUp);
        outgoing = sorted(outgoing);
    }

    private static List<Integer> sorted(List<Integer> nodes) {
        return nodes.isEmpty() ? List.of() : List.copyOf(new TreeSet<>(nodes));
    }

    /// Returns an active group whose voters are `replicas`.
    public static DataGroup settled(int id, int factor, List<Integer> replicas, int leader) {
        return new DataGroup(
                id, factor, State.ACTIVE, 0, replicas, List.of(), List.of(), false, leader);
    }

    /// Whether `meta` records the group's replicas. It does not for a moment after a bootstrap, a restore or an upgrade.
    public boolean isAdopted() {
        return !replicas.isEmpty();
    }

    /// Returns [#factor], or the number of replicas if the cluster's minimum has raised it.
    public int currentFactor() {
        return Math.max(factor, replicas.size());
    }

    public boolean isActive() {
        return state == State.ACTIVE;
    }

    /// Returns the nodes that may be voters.
    public List<Integer> hosts() {
        return Stream.concat(without(replicas, catchingUp).stream(), outgoing.stream()).toList();
    }

    /// Whether a replica on this node stays for now. A group with fewer replicas than its factor
    /// also keeps its observers, such as the one on the second node of two.
    public boolean keepsReplicaOn(int node) {
        return replicas.contains(node) || outgoing.contains(node) || replicas.size() < factor;
    }

    /// Starts a move, or redirects the one in progress.
    DataGroup movingTo(List<Integer> wanted, int newLeader) {
        if (sorted(wanted).equals(replicas)) {
            return new DataGroup(
                    id, factor, state, version, replicas, catchingUp, outgoing, moving, newLeader);
        }
        return new DataGroup(
                id,
                factor,
                state,
                version + 1,
                wanted,
                without(wanted, hosts()),
                without(hosts(), wanted),
                true,
                newLeader);
    }

    DataGroup withCaughtUp(int node) {
        return new DataGroup(
                id,
                factor,
                state,
                version,
                replicas,
                without(catchingUp, List.of(node)),
                outgoing,
                moving,
                leader);
    }

    DataGroup settledAs(State newState) {
        return new DataGroup(
                id, factor, newState, version, replicas, List.of(), List.of(), false, leader);
    }

    private static List<Integer> without(List<Integer> nodes, List<Integer> excluded) {
        return nodes.stream().filter(node -> !excluded.contains(node)).toList();
    }
}
