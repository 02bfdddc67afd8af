package io.mainstay.messaging.queue.remote;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.FieldOrder;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.QueueStats;

import java.util.SortedMap;
import java.util.TreeMap;

/// One page of queue stats, as nodes exchange them.
///
/// @param byQueue the stats by queue id
/// @param more whether more queues follow the last one
@Encoded
@FieldOrder({"more", "byQueue"})
public record QueueStatsPage(SortedMap<Long, QueueStats> byQueue, boolean more) {

    /// The maximum number of queues per response. Each takes at most 160 bytes.
    private static final int MAX_QUEUES = 4_000;

    /// Requests the stats of the queues that a node leads, after a given id.
    public static final RpcMethod<Long, QueueStatsPage> LEADER_STATS =
            rpc(RpcMethod.Numbers.MESSAGING_STATS);

    /// Requests the stats of the stream consumers that a node serves from its own replicas, after a
    /// given id.
    public static final RpcMethod<Long, QueueStatsPage> REPLICA_READER_STATS =
            rpc(RpcMethod.Numbers.MESSAGING_READERS);

    private static RpcMethod<Long, QueueStatsPage> rpc(int number) {
        return new RpcMethod<>(
                number,
                RpcMethod.DEFAULT_TIMEOUT_MS,
                FieldCodec.FIXED_LONG,
                FieldCodec.of(QueueStatsPage.class));
    }

    /// Returns the page that follows the id `afterId`.
    public static QueueStatsPage of(SortedMap<Long, QueueStats> all, long afterId) {
        SortedMap<Long, QueueStats> page = new TreeMap<>();
        for (var entry : all.tailMap(afterId + 1).entrySet()) {
            if (page.size() == MAX_QUEUES) {
                return new QueueStatsPage(page, true);
            }
            page.put(entry.getKey(), entry.getValue());
        }
        return new QueueStatsPage(page, false);
    }
}
