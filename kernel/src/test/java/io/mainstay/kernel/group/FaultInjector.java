package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

/// Makes one component of a raft group throw once.
public final class FaultInjector {

    public enum Part {
        APPLY,
        PUBLISH,
        SNAPSHOT,
        RESTORE,
        APPEND,
        APPENDED,
        READ
    }

    private final Runnable onThrow;
    private volatile @Nullable Part armed;

    /// @param onThrow runs each time a fault is injected
    FaultInjector(Runnable onThrow) {
        this.onThrow = onThrow;
    }

    public void arm(Part part) {
        armed = part;
    }

    public void disarm() {
        armed = null;
    }

    void throwIfArmed(Part part) {
        if (armed == part) {
            armed = null;
            onThrow.run();
            throw new InjectedFault(part + " fails once");
        }
    }
}
