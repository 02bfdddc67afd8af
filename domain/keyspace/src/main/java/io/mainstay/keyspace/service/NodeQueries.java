package io.mainstay.keyspace.service;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.keyspace.api.ConnectionQuery;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.state.DatabaseId;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.keyspace.view.KeyEntry;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Collects from all nodes what is in no log: their connections, their evictions, and their last use of a key. Thread-safe.
final class NodeQueries {
    @Encoded
    record KeyName(String namespace, int database, byte[] key) {}

    /// Returns a Unix time in milliseconds, or 0 if the node does not have the key.
    static final RpcMethod<KeyName, Long> LAST_USE =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_LAST_USE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(KeyName.class),
                    FieldCodec.LONG);

    static final RpcMethod<ConnectionQuery, ConnectionQuery.Page> CONNECTIONS =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_CONNECTIONS,
                    5_000,
                    FieldCodec.of(ConnectionQuery.class),
                    FieldCodec.of(ConnectionQuery.Page.class));

    /// Returns a database's evictions by raft group. The key is ignored.
    static final RpcMethod<KeyName, Map<Integer, Long>> EVICTIONS =
            new RpcMethod<>(
                    RpcMethod.Numbers.KEYSPACE_EVICTIONS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(KeyName.class),
                    FieldCodec.LONG.by(FieldCodec.INT));

    private final KeyspaceHost host;
    private final PeerRpc rpc;

    volatile Function<ConnectionQuery, CompletableFuture<ConnectionQuery.Page>> handler =
            _ -> CompletableFuture.completedFuture(new ConnectionQuery.Page(List.of(), 0));

    NodeQueries(KeyspaceHost host) {
        this.host = host;
        this.rpc = host.rpc();
    }

    void start(Collection<KeyspaceNode> hosted, KeyspaceCounters counters) {
        rpc.serve(
                LAST_USE,
                (_, name, done) ->
                        done.accept(
                                hosted.stream()
                                        .map(KeyspaceNode::servingReplica)
                                        .filter(Objects::nonNull)
                                        .mapToLong(
                                                replica -> lastUseMs(replica, replica.view(), name))
                                        .max()
                                        .orElse(0)));
        rpc.serve(
                EVICTIONS,
                (_, name, done) ->
                        done.accept(
                                counters.evictionsByGroup(
                                        new DatabaseId(name.namespace, name.database))));
        rpc.serve(
                CONNECTIONS,
                (_, query, done) -> {
                    var _ = handler.apply(query).thenAccept(done);
                });
    }

    /// As in Redis, loading a key counts as its use.
    private static long lastUseMs(KeyspaceReplica replica, KeyspaceState view, KeyName name) {
        KeyEntry entry =
                new DatabaseId(name.namespace, name.database)
                        .liveEntry(view.keyspace(), name.key, view.timeMs());
        if (entry == null) {
            return 0;
        }
        return entry.localUseMs() == 0 ? replica.loadedMs : entry.localUseMs();
    }

    /// Serves `OBJECT IDLETIME`, behind the read barrier.
    void idleTime(KeyspaceReplica replica, KeyspaceState view, KeyName name, Consumer<Reply> done) {
        long ownMs = lastUseMs(replica, view, name);
        if (ownMs == 0) {
            done.accept(Reply.NULL);
            return;
        }
        rpc.callAll(
                LAST_USE,
                name,
                responses -> {
                    long lastMs = responses.byNode().values().stream().reduce(ownMs, Math::max);
                    done.accept(Reply.of(Math.max(0, replica.group.timeMs() - lastMs) / 1000));
                });
    }

    /// Counts each group at the replica that has seen the most.
    CompletableFuture<Long> evictions(String namespace, int database) {
        CompletableFuture<Long> total = new CompletableFuture<>();
        rpc.callAll(
                EVICTIONS,
                new KeyName(namespace, database, new byte[0]),
                responses -> {
                    Map<Integer, Long> byGroup = new TreeMap<>();
                    responses
                            .byNode()
                            .values()
                            .forEach(
                                    counts ->
                                            counts.forEach(
                                                    (group, count) ->
                                                            byGroup.merge(
                                                                    group, count, Math::max)));
                    total.complete(byGroup.values().stream().reduce(0L, Long::sum));
                });
        return total;
    }

    CompletableFuture<List<String>> connections(ConnectionQuery query) {
        Set<Integer> nodes = new TreeSet<>(rpc.transport().others());
        nodes.add(rpc.transport().self());
        CompletableFuture<List<String>> all = CompletableFuture.completedFuture(List.of());
        for (int each : nodes) {
            CompletableFuture<List<String>> lines = new CompletableFuture<>();
            fetch(each, query, new ArrayList<>(), lines);
            all =
                    all.thenCombine(
                            lines,
                            (earlier, more) ->
                                    Stream.concat(earlier.stream(), more.stream()).toList());
        }
        return all;
    }

    private void fetch(
            int from,
            ConnectionQuery query,
            List<String> lines,
            CompletableFuture<List<String>> result) {
        rpc.call(
                from,
                CONNECTIONS,
                query,
                page -> {
                    lines.addAll(page.lines());
                    if (page.cursor() == 0) {
                        result.complete(lines);
                    } else {
                        fetch(from, query.at(page.cursor()), lines, result);
                    }
                },
                failure -> {
                    if (failure == PeerRpc.Failure.NOT_SENT && from != rpc.transport().self()) {
                        result.complete(lines);
                    } else {
                        result.completeExceptionally(
                                new IOException(
                                        failure == PeerRpc.Failure.NOT_SENT
                                                ? "the command exceeds "
                                                        + PeerRpc.MAX_BYTES
                                                        + " bytes"
                                                : "no response from "
                                                        + rpc.transport().displayName(from)
                                                        + "; retry"));
                    }
                });
    }
}
