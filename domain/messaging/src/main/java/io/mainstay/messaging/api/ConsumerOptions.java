package io.mainstay.messaging.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.messaging.message.MessageHeaders;

import org.jspecify.annotations.Nullable;

/// The consumer features that AMQP 0-9-1 lacks.
///
/// @param credited whether each delivery needs [credit][QueueConsumer#setCredit], which starts at 0. The prefetch limit and the window apply as well
/// @param selector the text of a valid [MessageSelector]; empty for all messages
/// @param grouped whether messages with the same [#GROUP_HEADER] go to one such consumer, in order. Has no effect on streams and browsers
/// @param browsing whether the consumer receives each ready or unacked message once without taking it. Its deliveries need no settlement, and only credit and the window limit them
/// @param singleActive whether the first such consumer receives all messages, while the queue's other consumers stand by
@Encoded
public record ConsumerOptions(
        boolean credited,
        String selector,
        boolean grouped,
        boolean browsing,
        boolean singleActive) {
    public static final ConsumerOptions NONE = new ConsumerOptions(false, "", false, false);

    /// The string header that names a message's group.
    public static final String GROUP_HEADER = MessageHeaders.GROUP_ID;

    /// A negative number in this header closes the group, so that it may get another consumer.
    public static final String GROUP_SEQUENCE_HEADER = MessageHeaders.GROUP_SEQUENCE;

    public ConsumerOptions(boolean credited, String selector, boolean grouped, boolean browsing) {
        this(credited, selector, grouped, browsing, false);
    }

    public boolean isNone() {
        return equals(NONE);
    }

    /// Returns `null` if the consumer has no selector.
    ///
    /// @throws IllegalArgumentException if the selector is invalid
    public @Nullable MessageSelector parseSelector() {
        return selector.isBlank() ? null : MessageSelector.parse(selector);
    }
}
