package io.mainstay.log.service;

import io.mainstay.log.api.TopicView;
import io.mainstay.platform.Clock;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Logs that a partition cannot be read, once a minute at most: its consumers try again and again. Thread-safe.
final class ReadFailures {

    private static final Logger LOG = LoggerFactory.getLogger(ReadFailures.class);
    private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Clock clock;

    /// By partition: when it was logged.
    private final Map<Long, Long> told = new HashMap<>();

    ReadFailures(Clock clock) {
        this.clock = clock;
    }

    void failed(TopicView topic, int partition, Exception why) {
        long now = clock.nanoTime();
        synchronized (told) {
            told.values().removeIf(at -> now - at >= AGAIN_NANOS);
            if (told.putIfAbsent(topic.partition(partition), now) != null) {
                return;
            }
        }
        LOG.error("partition {} of topic {} cannot be read", partition, topic.name(), why);
    }
}
