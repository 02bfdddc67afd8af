package io.mainstay.messaging.service;

import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.QueueStats;
import io.mainstay.messaging.queue.remote.QueueFigures;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Numbers of readers that nodes serve from their own copies of streams, of which the nodes that lead these know nothing. Thread-safe.
final class StreamReaders {

    /// By stream.
    private final Map<Long, QueueStats> here = new ConcurrentHashMap<>();

    private volatile @Nullable FarFigures elsewhere;

    /// Knows those of other nodes from here on, and tells them its own.
    ///
    /// @return to be [refreshed][FarFigures#refresh] every some seconds
    FarFigures share(PeerRpc questions) {
        FarFigures others = new FarFigures(questions, QueueFigures.READ, () -> new TreeMap<>(here));
        elsewhere = others;
        return others;
    }

    /// @return what they were before
    QueueStats put(long stream, QueueStats readers) {
        QueueStats before = here.put(stream, readers);
        return before == null ? QueueStats.NONE : before;
    }

    /// It is deleted.
    void forget(long stream) {
        here.remove(stream);
    }

    /// @param led numbers of the stream as its leader has them
    QueueStats addTo(long stream, QueueStats led) {
        QueueStats sum = add(led, here.get(stream));
        FarFigures others = elsewhere;
        if (others != null) {
            for (QueueStats one : others.all(stream)) {
                sum = add(sum, one);
            }
        }
        return sum;
    }

    private static QueueStats add(QueueStats to, @Nullable QueueStats readers) {
        return readers == null
                ? to
                : new QueueStats(
                        to.ready(),
                        to.unacked(),
                        to.bytes(),
                        to.consumers() + readers.consumers(),
                        to.end(),
                        to.published(),
                        to.delivered() + readers.delivered(),
                        to.acked() + readers.acked(),
                        to.redelivered(),
                        to.duplicates(),
                        to.details());
    }
}
