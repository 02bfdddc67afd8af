package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.messaging.api.QueueStats;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/// One page of queue stats, as nodes exchange them.
///
/// @param byQueue the stats by queue id
/// @param more whether more queues follow the last one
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
                new RpcMethod.Codec<>() {
                    @Override
                    public ByteBuffer write(Long afterId) {
                        return ByteBuffer.allocate(Long.BYTES).putLong(0, afterId);
                    }

                    @Override
                    public Long read(ByteBuffer bytes) {
                        return bytes.getLong();
                    }
                },
                new RpcMethod.Codec<>() {
                    @Override
                    public ByteBuffer write(QueueStatsPage stats) {
                        return stats.write();
                    }

                    @Override
                    public QueueStatsPage read(ByteBuffer bytes) {
                        return QueueStatsPage.read(bytes);
                    }
                });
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

    private ByteBuffer write() {
        SessionFieldWriter out = new SessionFieldWriter(64 + 64 * byQueue.size());
        out.flag(more).number(byQueue.size());
        byQueue.forEach(
                (queue, stats) -> {
                    out.number(queue);
                    out.stats(stats);
                });
        return out.finish();
    }

    private static QueueStatsPage read(ByteBuffer bytes) {
        SessionFieldReader in = new SessionFieldReader(bytes);
        boolean more = in.flag();
        SortedMap<Long, QueueStats> byQueue = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            byQueue.put(in.number(), in.stats());
        }
        return new QueueStatsPage(byQueue, more);
    }
}
