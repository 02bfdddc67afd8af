package io.mainstay.server.health;

import io.mainstay.common.codec.FieldCodec;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.PeerNodeStats;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcResponses;
import io.mainstay.messaging.api.Messaging;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Implements [PeerNodeStats], and serves this node's usage to the others.
public final class PeerNodeStatsService implements PeerNodeStats {

    private static final RpcMethod<Boolean, Usage> USAGE =
            new RpcMethod<>(
                    RpcMethod.Numbers.NODE_USAGE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.FLAG,
                    FieldCodec.of(Usage.class));

    private final MonitoredNode core;
    private final PeerRpc rpc;
    private final String name;
    private final long maxConnections;
    private final long startedNanos;

    /// @param name this node's name
    public PeerNodeStatsService(MonitoredNode core, String name, long maxConnections) {
        this.core = core;
        this.name = name;
        this.maxConnections = maxConnections;
        this.startedNanos = core.platform().clock().nanoTime();
        this.rpc = core.services().get(PeerRpc.class);
        // Reads files of the operating system, which must not delay the peer link.
        rpc.serve(
                USAGE,
                (_, _, done) ->
                        core.platform()
                                .threads()
                                .startVirtual("node-usage", () -> done.accept(usage())));
    }

    private Usage usage() {
        NodeStatus node = core.services().get(NodeStatus.class);
        return new Usage(
                ProcessHandle.current().pid(),
                (core.platform().clock().nanoTime() - startedNanos) / 1_000_000,
                Runtime.getRuntime().availableProcessors(),
                core.services().get(Messaging.class).clients().connections().size(),
                maxConnections,
                node.resources(),
                node.process());
    }

    @Override
    public CompletableFuture<List<Member>> members() {
        if (rpc.transport().others().isEmpty()) {
            return CompletableFuture.completedFuture(membersWith(Map.of()));
        }
        CompletableFuture<RpcResponses<Usage>> responses = new CompletableFuture<>();
        rpc.callAll(USAGE, true, responses::complete);
        return responses.thenApply(all -> membersWith(all.byNode()));
    }

    private List<Member> membersWith(Map<Integer, Usage> usages) {
        Map<Integer, ClusterMember> others = new TreeMap<>(core.cluster().members().byNode());
        ClusterMember self = others.remove(core.groups().nodeId());
        List<Member> members = new ArrayList<>();
        members.add(new Member(name, true, true, self != null && self.isDrained(), null));
        for (ClusterMember other : others.values()) {
            members.add(
                    new Member(
                            other.name(),
                            false,
                            core.cluster().isReachable(other.node()),
                            other.isDrained(),
                            usages.get(other.node())));
        }
        return members;
    }
}
