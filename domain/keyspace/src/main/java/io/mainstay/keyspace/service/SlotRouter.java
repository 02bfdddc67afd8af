package io.mainstay.keyspace.service;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SlotRedirector;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Chooses the shards for a request, by Redis Cluster's rules if the namespace is split.
///
/// | request | shards |
/// |---|---|
/// | with keys, `SPUBLISH` | that of its slot |
/// | `SCAN`, `KEYS`, `DBSIZE`, `RANDOMKEY`, `FLUSHDB`, `FLUSHALL`, `FUNCTION` | those that the [SlotRedirector] covers |
/// | `SCRIPT`, settings, subscriptions, tracking | all, so a message in any shard reaches every subscriber |
/// | any other, such as `PUBLISH` | that of slot 0 |
record SlotRouter(
        NamespacePlacement placement, ShardConnector connector, SlotRedirector redirector) {
    private static final Reply NOT_MASTER =
            new Reply.Failure(
                    "READONLY this node is the master of no hash slots; send the command to each master");

    /// Its prefix makes redis-py reload the topology and retry.
    private static final Reply STALE_TOPOLOGY =
            new Reply.Failure(
                    "CLUSTERDOWN this node is the master of no hash slots; reload the topology and send the command to each master");

    /// How a client combines the replies of several nodes to a command without keys.
    private enum Coverage {
        WRITE,
        /// Each slot must be read exactly once.
        EXACT_READ,
        /// A slot may be read twice: `SCAN` may repeat keys.
        OVERLAPPING_READ
    }

    /// @param shards none if the merger has the reply already
    record Route(
            List<Shard> shards,
            int slot,
            ShardRequest request,
            Function<List<Reply>, Reply> merger) {
        /// Returns the request for one of the shards, with its part of the quota.
        ShardRequest requestFor(Shard shard) {
            if (!(request instanceof ShardRequest.Run run) || slot == HashSlots.ANY) {
                return request;
            }
            Execute execute = (Execute) run.command();
            if (execute.quotaBytes() != NamespaceQuota.UNLIMITED) {
                execute =
                        execute.with(
                                (long)
                                        ((double) execute.quotaBytes()
                                                * shard.slots().size()
                                                / HashSlots.COUNT),
                                execute.isTransaction(),
                                execute.invocations());
            }
            return new ShardRequest.Run(
                    slot, run.touchesKeys(), run.isCached(), run.waitedMs(), execute);
        }
    }

    /// Returns null if the request must wait.
    @Nullable Route route(ShardRequest request, List<CommandSpec> specs) {
        if (placement.isRepairing()) {
            return null;
        }
        if (!placement.isSplit()) {
            return ShardScan.isResumedAfterMerge(request, specs)
                    ? rejected(request, ShardScan.RESHARDED)
                    : toAll(request, List::getFirst);
        }
        return switch (request) {
            case ShardRequest.Run run when run.command() instanceof Execute execute ->
                    routeCommand(run, execute, specs);
            case ShardRequest.Watch watch -> byKeys(request, watch.keys());
            case ShardRequest.IdleTime idle -> byKeys(request, List.of(idle.key()));
            case ShardRequest.Describe _ -> byKeys(request, List.of());
            default -> toAll(request, List::getFirst);
        };
    }

    private @Nullable Route routeCommand(
            ShardRequest.Run run, Execute execute, List<CommandSpec> specs) {
        return switch (execute.isTransaction() ? "exec" : specs.getFirst().name()) {
            case "script|load", "script|flush" -> toAll(run, List::getFirst);
            case "script|exists" -> toAll(run, SlotRouter::existsEverywhere);
            case "flushdb",
                    "flushall",
                    "function|load",
                    "function|restore",
                    "function|delete",
                    "function|flush" ->
                    toCovered(run, Coverage.WRITE, List::getFirst);
            case "function|list", "function|dump", "function|stats" ->
                    toCovered(run, Coverage.OVERLAPPING_READ, List::getFirst);
            case "dbsize" ->
                    toCovered(
                            run,
                            Coverage.EXACT_READ,
                            sizes ->
                                    Reply.of(
                                            sizes.stream()
                                                    .mapToLong(size -> ((Reply.Int) size).value())
                                                    .sum()));
            case "keys" ->
                    toCovered(
                            run,
                            Coverage.EXACT_READ,
                            lists ->
                                    new Reply.Array(
                                            lists.stream()
                                                    .flatMap(list -> itemsOf(list).stream())
                                                    .toList()));
            case "randomkey" -> toCovered(run, Coverage.OVERLAPPING_READ, this::anyKey);
            case "scan" ->
                    toCovered(run, Coverage.OVERLAPPING_READ, List::getFirst)
                                    instanceof Route covered
                            ? ShardScan.route(
                                    covered, execute, connector.home.view().keyspace().hasher())
                            : null;
            default -> byKeys(run, keysOf(execute, specs));
        };
    }

    private static List<byte[]> keysOf(Execute execute, List<CommandSpec> specs) {
        List<byte[]> keys = new ArrayList<>();
        execute.watched().forEach(watched -> keys.add(watched.key()));
        for (int i = 0; i < execute.invocations().size(); i++) {
            KeyPositions positions =
                    specs.get(i).name().equals("spublish")
                            ? KeyPositions.FIRST
                            : specs.get(i).keys();
            keys.addAll(positions.keysOf(execute.invocations().get(i).toArray()));
        }
        return keys;
    }

    private Route byKeys(ShardRequest request, List<byte[]> keys) {
        if (keys.isEmpty()) {
            return new Route(
                    List.of(placement.shardOf(0)), HashSlots.NONE, request, List::getFirst);
        }
        int slot = HashSlots.of(keys.getFirst());
        for (byte[] key : keys.subList(1, keys.size())) {
            if (HashSlots.of(key) != slot) {
                return rejected(request, ClusterErrors.CROSS_SLOT);
            }
        }
        Shard shard = placement.shardOf(slot);
        return redirector.redirection(
                                placement.namespace(), slot, connector.leaderOf(shard.group()))
                        instanceof Reply moved
                ? rejected(request, moved)
                : new Route(List.of(shard), slot, request, List::getFirst);
    }

    private Route toAll(ShardRequest request, Function<List<Reply>, Reply> merger) {
        return new Route(placement.shards(), HashSlots.ANY, request, merger);
    }

    private @Nullable Route toCovered(
            ShardRequest request, Coverage coverage, Function<List<Reply>, Reply> merger) {
        SlotSet slots =
                redirector.coveredSlots(
                        placement.namespace(), coverage == Coverage.OVERLAPPING_READ);
        List<Shard> covered = new ArrayList<>();
        for (Shard shard : placement.shards()) {
            int leader = connector.leaderOf(shard.group());
            if (leader < 0) {
                // No master would answer for this shard.
                return null;
            }
            if (!slots.intersect(shard.slots()).isEmpty()) {
                covered.add(shard);
            }
        }
        if (covered.isEmpty()) {
            return rejected(request, coverage == Coverage.WRITE ? NOT_MASTER : STALE_TOPOLOGY);
        }
        return new Route(covered, HashSlots.ANY, request, merger);
    }

    static Route rejected(ShardRequest request, Reply error) {
        return new Route(List.of(), HashSlots.NONE, request, _ -> error);
    }

    static List<Reply> itemsOf(Reply array) {
        return ((Reply.Array) array).items();
    }

    private static Reply existsEverywhere(List<Reply> replies) {
        return new Reply.Array(
                IntStream.range(0, itemsOf(replies.getFirst()).size())
                        .mapToObj(
                                i ->
                                        Reply.oneIf(
                                                replies.stream()
                                                        .allMatch(
                                                                each ->
                                                                        itemsOf(each)
                                                                                .get(i)
                                                                                .equals(
                                                                                        Reply
                                                                                                .ONE))))
                        .toList());
    }

    private Reply anyKey(List<Reply> replies) {
        List<Reply> keys = replies.stream().filter(Reply.Bulk.class::isInstance).toList();
        return keys.isEmpty()
                ? Reply.NULL
                : keys.get(Math.floorMod(connector.home.host.newSecret(), keys.size()));
    }
}
