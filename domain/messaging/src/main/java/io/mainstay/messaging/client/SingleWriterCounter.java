package io.mainstay.messaging.client;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// A counter written by one event loop. Any thread may read it and may see a slightly stale value.
public final class SingleWriterCounter {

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

    public void add(long delta) {
        set(get() + delta);
    }

    public void set(long next) {
        VALUE.setOpaque(this, next);
    }

    public long get() {
        return (long) VALUE.getOpaque(this);
    }
}
