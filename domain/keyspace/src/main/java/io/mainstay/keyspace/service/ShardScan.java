package io.mainstay.keyspace.service;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.command.NamespacePlacement.Shard;
import io.mainstay.keyspace.view.collection.KeyHasher;

import java.util.List;
import java.util.Objects;

/// Runs `SCAN` on several shards. All groups order their keys by the same hash, so one cursor serves all.
///
/// The cursor's upper bits identify the scanned slots. If these change, the scan fails instead of
/// missing keys. A cursor stays below 2^53, for clients that parse it as a double.
final class ShardScan {
    static final Reply RESHARDED =
            new Reply.Failure(
                    "ERR invalid cursor: this node's hash slots have changed; restart the scan");

    private static final int POSITION_BITS = KeyHasher.HASH_BITS + 1;
    private static final int SCOPES = (1 << 21) - 1;

    private ShardScan() {}

    private static long cursorOf(Execute scan) {
        return Objects.requireNonNullElse(
                RedisNumbers.parseLong(scan.invocations().getFirst().arguments().get(1)), 0L);
    }

    static boolean isResumedAfterMerge(ShardRequest request, List<CommandSpec> specs) {
        return request instanceof ShardRequest.Run run
                && run.command() instanceof Execute execute
                && execute.invocations().size() == 1
                && specs.getFirst().name().equals("scan")
                && (cursorOf(execute) >> POSITION_BITS) > 0;
    }

    static SlotRouter.Route route(SlotRouter.Route covered, Execute scan, KeyHasher hasher) {
        if (covered.shards().isEmpty()) {
            return covered;
        }
        long scope =
                1L
                        + Math.floorMod(
                                covered.shards().stream()
                                        .map(Shard::slots)
                                        .toList()
                                        .toString()
                                        .hashCode(),
                                SCOPES);
        long cursor = cursorOf(scan);
        byte[][] arguments = scan.invocations().getFirst().toArray();
        if (cursor != 0) {
            if ((cursor >> POSITION_BITS) != scope) {
                return SlotRouter.rejected(covered.request(), RESHARDED);
            }
            arguments[1] = Bytes.latin1(Long.toString(cursor - (scope << POSITION_BITS)));
        }
        Execute positioned = scan.with(scan.quotaBytes(), false, List.of(Invocation.of(arguments)));
        return new SlotRouter.Route(
                covered.shards(),
                HashSlots.ANY,
                new ShardRequest.Run(HashSlots.ANY, false, false, 0, positioned),
                pages -> merge(pages, scope, hasher));
    }

    /// Keeps the keys up to the position that every shard has reached.
    private static Reply merge(List<Reply> pages, long scope, KeyHasher hasher) {
        long next =
                pages.stream()
                        .mapToLong(
                                page ->
                                        Long.parseLong(
                                                Bytes.latin1(
                                                        bytesOf(
                                                                SlotRouter.itemsOf(page)
                                                                        .getFirst()))))
                        .filter(position -> position != 0)
                        .min()
                        .orElse(0);
        List<Reply> keys =
                pages.stream()
                        .flatMap(
                                page ->
                                        SlotRouter.itemsOf(SlotRouter.itemsOf(page).getLast())
                                                .stream())
                        .filter(key -> next == 0 || hasher.hash(bytesOf(key)) < next)
                        .toList();
        return Reply.array(
                Reply.bulk(Long.toString(next == 0 ? 0 : (scope << POSITION_BITS) + next)),
                new Reply.Array(keys));
    }

    private static byte[] bytesOf(Reply bulk) {
        return ((Reply.Bulk) bulk).bytes();
    }
}
