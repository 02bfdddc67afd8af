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
public record QueueFigures(SortedMap<Long, QueueStats> byQueue, boolean more) {

    /// Queues in one answer: each takes 160 bytes at most.
    private static final int MOST = 4_000;

    /// Asks for queues behind an id that the node leads.
    public static final RpcMethod<Long, QueueFigures> LED =
            question(RpcMethod.Numbers.MESSAGING_STATS);

    /// Asks for streams behind an id that the node has a copy of and that its own clients read there: numbers of these readers.
    public static final RpcMethod<Long, QueueFigures> READ =
            question(RpcMethod.Numbers.MESSAGING_READERS);

    private static RpcMethod<Long, QueueFigures> question(int number) {
        return new RpcMethod<>(
                number,
                RpcMethod.DEFAULT_TIMEOUT_MS,
                new RpcMethod.Codec<>() {
                    @Override
                    public ByteBuffer write(Long behind) {
                        return ByteBuffer.allocate(Long.BYTES).putLong(0, behind);
                    }

                    @Override
                    public Long read(ByteBuffer bytes) {
                        return bytes.getLong();
                    }
                },
                new RpcMethod.Codec<>() {
                    @Override
                    public ByteBuffer write(QueueFigures figures) {
                        return figures.write();
                    }

                    @Override
                    public QueueFigures read(ByteBuffer bytes) {
                        return QueueFigures.read(bytes);
                    }
                });
    }

    /// The answer to one who knows all up to `behind`.
    public static QueueFigures of(SortedMap<Long, QueueStats> all, long behind) {
        SortedMap<Long, QueueStats> page = new TreeMap<>();
        for (var one : all.tailMap(behind + 1).entrySet()) {
            if (page.size() == MOST) {
                return new QueueFigures(page, true);
            }
            page.put(one.getKey(), one.getValue());
        }
        return new QueueFigures(page, false);
    }

    private ByteBuffer write() {
        SessionWriter out = new SessionWriter(64 + 64 * byQueue.size());
        out.flag(more).number(byQueue.size());
        byQueue.forEach(
                (queue, stats) -> {
                    out.number(queue);
                    out.stats(stats);
                });
        return out.finish();
    }

    private static QueueFigures read(ByteBuffer bytes) {
        SessionReader in = new SessionReader(bytes);
        boolean more = in.flag();
        SortedMap<Long, QueueStats> byQueue = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            byQueue.put(in.number(), in.stats());
        }
        return new QueueFigures(byQueue, more);
    }
}
