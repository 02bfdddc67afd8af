package io.mainstay.messaging.api;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

/// A consumer of a queue; see [QueueSession#consume]. Event loop only.
public interface QueueConsumer {

    /// More credit than this counts as this much.
    long MAX_CREDIT = 1L << 48;

    QueueView queue();

    /// Whether a queue's consumer has any [ConsumerOptions]. Any thread.
    default boolean hasOptions() {
        return false;
    }

    /// Whether another consumer is the single active one. Any thread, and may be slightly stale.
    default boolean isStandby() {
        return false;
    }

    /// The next offset to deliver to a stream consumer; -1 for other consumers, and until the
    /// subscription is established. May be called from any thread, and may be slightly stale.
    long nextOffset();

    /// Settles this consumer's unacked deliveries from `first` to `last` that its listener has
    /// already received. Other messages in the range are unaffected. A sequence that is not unacked
    /// is ignored, because the head validates delivery tags.
    void settle(long first, long last, Settlement settlement);

    /// Settles several ranges in one step: all requeued messages are back in position before any of
    /// them is redelivered.
    ///
    /// @param ranges the first and last sequence of each range
    void settle(long[] ranges, Settlement settlement);

    /// Adds headers to an unacked message, for its later deliveries and its dead letter. Has no
    /// effect on a stream.
    ///
    /// @param done receives whether the queue keeps annotations, once they are as durable as the message.
    ///     Settle the message only then
    default void annotate(long sequence, FieldTable headers, Consumer<Result<Boolean>> done) {
        done.accept(new Result.Applied<>(false));
    }

    /// Allows a [credited][ConsumerOptions#credited] consumer this many deliveries beyond those that its listener has received. Replaces the earlier credit, and abandons a pending drain. After a reduction, deliveries that are already in transit still arrive. May be called before the subscription is established.
    ///
    /// @param onDrained if not `null`, the credit is drained: the consumer receives the messages that are available now, its credit drops to 0, and then this runs. It need not run if the subscription ends first
    default void setCredit(long credit, @Nullable Runnable onDrained) {
        throw new UnsupportedOperationException("This consumer has no credit");
    }

    /// Signals that the subscription's delivery window has capacity again.
    void onWindowOpened();

    /// Like [#onWindowOpened], but lets this consumer use the capacity before other consumers are
    /// notified.
    ///
    /// @param then runs on the event loop once this consumer has acquired capacity for its waiting
    ///     messages, or cannot do so immediately
    void claimWindowCredit(Runnable then);

    /// Cancels the subscription. Unacked deliveries remain unacked until they are settled. `done`
    /// runs after the last delivery.
    void cancel(Runnable done);
}
