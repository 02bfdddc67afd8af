package io.mainstay.head.amqp;

import java.util.concurrent.Executor;

/// Counts the copies that all connections of an event loop have fanned out since the loop last ran
/// its waiting tasks. A limit per connection alone would grow with the number of publishers.
/// Confined to that event loop.
final class FanoutBudget {
    private static final ThreadLocal<FanoutBudget> CURRENT =
            ThreadLocal.withInitial(FanoutBudget::new);

    private long copies;

    static FanoutBudget ofCurrentEventLoop() {
        return CURRENT.get();
    }

    /// @param count positive
    void add(int count, Executor eventLoop) {
        if (copies == 0) {
            eventLoop.execute(() -> copies = 0);
        }
        copies += count;
    }

    /// Returns the copies that one connection may add in its current iteration.
    int connectionLimit() {
        return copies < AmqpLimits.FANOUT_COPIES
                ? AmqpLimits.FANOUT_COPIES
                : AmqpLimits.MIN_FANOUT_COPIES;
    }
}
