package io.mainstay.topics.service;

import io.mainstay.platform.Clock;
import io.mainstay.topics.api.TopicView;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Logs that a partition cannot be read, at most once a minute per partition, because its consumers
/// keep retrying. Thread-safe.
final class ReadFailureLogger {

    private static final Logger LOG = LoggerFactory.getLogger(ReadFailureLogger.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;

    /// The time of the last log line, by partition id.
    private final Map<Long, Long> lastLoggedNanos = new HashMap<>();

    ReadFailureLogger(Clock clock) {
        this.clock = clock;
    }

    void onFailure(TopicView topic, int partition, Exception cause) {
        long now = clock.nanoTime();
        synchronized (lastLoggedNanos) {
            lastLoggedNanos.values().removeIf(at -> now - at >= LOG_INTERVAL_NANOS);
            if (lastLoggedNanos.putIfAbsent(topic.partitionId(partition), now) != null) {
                return;
            }
        }
        LOG.error("Cannot read partition {} of topic '{}'", partition, topic.name(), cause);
    }
}
