package io.mainstay.messaging.queue.remote;

import io.mainstay.kernel.question.RpcMethod;
import io.mainstay.messaging.api.QueueStats;

import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;

/// Numbers of queues, as nodes tell the others.
///
/// @param byQueue by id
/// @param more whether there are others behind the last one
public record QueueStatsPage(SortedMap<Long, QueueStats> byQueue, boolean more) {

    /// Queues in one answer: each takes 160 bytes at most.
    private static final int MAX_QUEUES = 4_000;

    /// Asks for queues behind an id that the node leads.
    public static final RpcMethod<Long, QueueStatsPage> LEADER_STATS =
            rpc(RpcMethod.Numbers.MESSAGING_STATS);

    /// Asks for streams behind an id that the node has a copy of and that its own clients read there: numbers of these readers.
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

    /// The answer to one who knows all up to `afterId`.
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
