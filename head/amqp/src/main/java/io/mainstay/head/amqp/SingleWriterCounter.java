package io.mainstay.head.amqp;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// A counter written by one event loop. Any thread may read it and may see a slightly stale value.
final class SingleWriterCounter {

    private static final VarHandle VALUE;

    static {
        try {
            VALUE =
                    MethodHandles.lookup()
                            .findVarHandle(SingleWriterCounter.class, "value", long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }

    @SuppressWarnings("unused") // accessed through VALUE
    private long value;

    void add(long delta) {
        set(get() + delta);
    }

    void set(long next) {
        VALUE.setOpaque(this, next);
    }

    long get() {
        return (long) VALUE.getOpaque(this);
    }
}
