package io.mainstay.kernel.runtime;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;

/// Finds another node with a replica of a raft group, preferably its leader. Uses the
/// leader that this node knows. If there is none or it has just failed, asks all nodes, and caches
/// the result briefly. Thread-safe.
final class ReplicaLocator {

    /// Passed to the caller if no node can serve the group.
    static final int NO_NODE = -1;

    /// Limits how long requests go to a node that has failed or lost the leadership.
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The state of a node's replica of a group. The numbers are sent to other nodes.
    @Encoded
    enum Presence implements NumberedEnum {
        /// No voting replica, or one that has not heard from a leader recently.
        NONE(0),
        FOLLOWER(1),
        LEADER(2);

        private final int number;

        Presence(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// Takes a group id.
    static final RpcMethod<Integer, Presence> LOCATE =
            new RpcMethod<>(
                    RpcMethod.Numbers.SERVICE_LOCATE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.INT,
                    FieldCodec.of(Presence.class));

    private record Location(int node, long foundAt) {}

    private final PeerRpc rpc;
    private final Clock clock;

    /// By group id. Guarded by this object, like `searches`.
    private final Map<Integer, Location> locations = new HashMap<>();

    private final Map<Integer, Search> searches = new HashMap<>();

    /// The node that last failed to serve each group. Guarded by this object.
    private final Map<Integer, Location> failures = new HashMap<>();

    private volatile IntUnaryOperator knownLeader = _ -> NO_NODE;

    /// One round of requests to all nodes. Its fields are guarded by the locator.
    private static final class Search {
        final List<Consumer<Integer>> waiting = new ArrayList<>();
        int pendingNodes;
        int follower = NO_NODE;
        boolean ended;
    }

    ReplicaLocator(PeerRpc rpc, Clock clock) {
        this.rpc = rpc;
        this.clock = clock;
    }

    void setKnownLeaders(IntUnaryOperator leaderOf) {
        knownLeader = leaderOf;
    }

    private synchronized boolean hasJustFailed(int group, int node) {
        Location failed = failures.get(group);
        return failed != null
                && failed.node == node
                && clock.nanoTime() - failed.foundAt < MAX_AGE_NANOS;
    }

    static Presence presenceOf(@Nullable RaftGroup replica) {
        if (replica == null || !replica.hasLiveLeader()) {
            return Presence.NONE;
        }
        return switch (replica.status().role()) {
            case LEADER -> Presence.LEADER;
            case FOLLOWER -> Presence.FOLLOWER;
            case CANDIDATE, OBSERVER, FENCED, STARTING -> Presence.NONE;
        };
    }

    /// @param done receives a node id or [#NO_NODE], on any thread
    void locate(int group, Consumer<Integer> done) {
        int leader = knownLeader.applyAsInt(group);
        if (leader != NO_NODE
                && leader != rpc.transport().self()
                && !hasJustFailed(group, leader)) {
            done.accept(leader);
        } else {
            search(group, done);
        }
    }

    private void search(int group, Consumer<Integer> done) {
        Set<Integer> others = rpc.transport().others();
        Location known;
        Search started = null;
        synchronized (this) {
            known = locations.get(group);
            if (known != null && clock.nanoTime() - known.foundAt >= MAX_AGE_NANOS) {
                known = null;
            }
            if (known == null && !others.isEmpty()) {
                Search search = searches.get(group);
                if (search == null) {
                    search = new Search();
                    search.pendingNodes = others.size();
                    searches.put(group, search);
                    started = search;
                }
                search.waiting.add(done);
            }
        }
        if (known != null || others.isEmpty()) {
            done.accept(known == null ? NO_NODE : known.node);
        } else if (started != null) {
            Search search = started;
            for (int node : others) {
                rpc.call(
                        node,
                        LOCATE,
                        group,
                        presence ->
                                onResponse(group, search, node, presence.orElse(Presence.NONE)));
            }
        }
    }

    private void onResponse(int group, Search search, int node, Presence presence) {
        int found;
        synchronized (this) {
            search.pendingNodes--;
            if (presence == Presence.FOLLOWER) {
                search.follower = node;
            }
            if (search.ended || (presence != Presence.LEADER && search.pendingNodes > 0)) {
                return;
            }
            found = presence == Presence.LEADER ? node : search.follower;
            search.ended = true;
            searches.remove(group);
            if (found != NO_NODE) {
                locations.put(group, new Location(found, clock.nanoTime()));
            }
        }
        search.waiting.forEach(each -> each.accept(found));
    }

    /// Forgets a node that has failed to serve the group.
    synchronized void forget(int group, int node) {
        failures.put(group, new Location(node, clock.nanoTime()));
        Location known = locations.get(group);
        if (known != null && known.node == node) {
            locations.remove(group);
        }
    }
}
