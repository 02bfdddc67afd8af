package io.mainstay.rocketmq.broker;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.topics.api.Hold;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/// Decides from a new message's properties whether it is held. The properties of a stored message never delay it again.
final class HoldPolicy {
    private static final int[] LEVEL_SECONDS = {
        1, 5, 10, 30, 60, 120, 180, 240, 300, 360, 420, 480, 540, 600, 1200, 1800, 3600, 7200
    };

    private HoldPolicy() {}

    static long levelMs(long level) {
        return LEVEL_SECONDS[Math.clamp(level, 1, LEVEL_SECONDS.length) - 1] * 1000L;
    }

    /// Returns `null` if the message is delivered at once.
    static @Nullable Hold of(Message message, long nowMs, long firstCheckMs) {
        Hold delay = delayOf(message, nowMs);
        // Old clients leave the mark on a consumed message that they send for a retry.
        if (!Boolean.parseBoolean(message.property(Message.TRANSACTIONAL))
                || message.retries() > 0) {
            return delay;
        }
        if (delay != null) {
            throw BrokerException.invalidMessage("A transactional message cannot be delayed");
        }
        if (message.uniqueKey().isEmpty()) {
            throw BrokerException.invalidMessage(
                    "A transactional message needs the property " + Message.UNIQUE_KEY);
        }
        long seconds = number(message, Message.FIRST_CHECK_SECONDS);
        return Hold.halfMessage(
                seconds > 0 ? TimeUnit.SECONDS.toMillis(seconds) : firstCheckMs,
                Hold.tokenOf(message.uniqueKey()));
    }

    private static @Nullable Hold delayOf(Message message, long nowMs) {
        long level = number(message, Message.DELAY_LEVEL);
        long delayMs;
        if (level > 0) {
            delayMs = levelMs(level);
        } else if (message.property(Message.DELAY_SECONDS) != null) {
            delayMs = TimeUnit.SECONDS.toMillis(number(message, Message.DELAY_SECONDS));
        } else if (message.property(Message.DELAY_MS) != null) {
            delayMs = number(message, Message.DELAY_MS);
        } else {
            long atMs = number(message, Message.DELIVER_AT_MS);
            return atMs > nowMs ? Hold.until(atMs, Hold.tokenOf(message.uniqueKey())) : null;
        }
        return delayMs > 0 ? Hold.delay(delayMs, Hold.tokenOf(message.uniqueKey())) : null;
    }

    private static long number(Message message, String name) {
        try {
            return message.property(name) instanceof String value ? Long.parseLong(value) : 0;
        } catch (NumberFormatException e) {
            throw BrokerException.invalidMessage("The property " + name + " is not a number");
        }
    }
}
