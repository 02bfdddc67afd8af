package io.mainstay.keyspace.placement;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceMachine;
import io.mainstay.keyspace.state.KeyspaceState;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Keeps this node's [ClusterUsage]. Local groups are read directly. The [ShardController] collects
/// the others, and each node fetches them from it. Thread-safe.
public final class UsageTracker {
    static final Duration INTERVAL = Duration.ofMillis(500);

    static final RpcMethod<Boolean, Map<Integer, GroupUsage>> FETCH =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_USAGE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.FLAG,
                    GroupUsage.CODEC.by(FieldCodec.INT));

    private final ReplicatedService<KeyspaceMachine, CommandOutcome> keys;
    private final KeyDirectory directory;
    private final KeyGroups groups;
    private final Map<Integer, GroupUsage> reported = new ConcurrentHashMap<>();

    public UsageTracker(
            ReplicatedService<KeyspaceMachine, CommandOutcome> keys,
            KeyDirectory directory,
            KeyGroups groups) {
        this.keys = keys;
        this.directory = directory;
        this.groups = groups;
    }

    public void start(ServiceRuntime runtime, PeerRpc rpc) {
        rpc.serve(FETCH, (_, _, done) -> done.accept(Map.copyOf(reported)));
        runtime.every(
                INTERVAL,
                () -> {
                    if (!directory.rows().isEmpty()) {
                        fetch(rpc);
                    }
                });
    }

    private void fetch(PeerRpc rpc) {
        int leader = groups.leaderOf(groups.home());
        if (leader != rpc.transport().self()) {
            rpc.call(leader, FETCH, true, response -> response.ifPresent(reported::putAll));
        }
    }

    void onReport(int group, GroupUsage usage) {
        reported.put(group, usage);
    }

    /// Returns the usage, which is about a second old for groups on other nodes.
    public ClusterUsage recent() {
        Map<Integer, GroupUsage> all = new TreeMap<>(reported);
        for (var replica : keys.locals()) {
            if (keys.serving(replica.id()) != null) {
                all.put(
                        replica.id(),
                        GroupUsage.of(replica.machine().view(), replica.id() == groups.home()));
            }
        }
        return new ClusterUsage(all, directory::placementOf, groups);
    }

    /// Reads every group that holds keys. The caller has passed the read barrier of the home group.
    public void read(KeyspaceState home, Consumer<Result<ClusterUsage>> done) {
        Map<String, NamespacePlacement> rows = directory.rows();
        Set<Integer> used = new TreeSet<>();
        rows.values().forEach(row -> row.shards().forEach(shard -> used.add(shard.group())));
        used.remove(groups.home());
        keys.gather(
                used,
                GroupUsage.QUERY,
                false,
                responses -> {
                    Map<Integer, GroupUsage> all = new TreeMap<>(responses.byGroup());
                    all.put(groups.home(), GroupUsage.of(home, true));
                    done.accept(
                            responses
                                    .all()
                                    .map(
                                            _ ->
                                                    new ClusterUsage(
                                                            all,
                                                            name ->
                                                                    rows.getOrDefault(
                                                                            name,
                                                                            NamespacePlacement
                                                                                    .initial(
                                                                                            name,
                                                                                            groups
                                                                                                    .home())),
                                                            groups)));
                });
    }
}
