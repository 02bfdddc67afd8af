package io.mainstay.registry.service;

import io.mainstay.kernel.group.ForwardingMachine;
import io.mainstay.kernel.group.StateMachine;

/// A state machine that throws once, after it has changed its state.
final class BreakableMachine<C, R> extends ForwardingMachine<C, R> {

    private volatile boolean armed;

    BreakableMachine(StateMachine<C, R> machine) {
        super(machine);
    }

    void breakOnce() {
        armed = true;
    }

    @Override
    public Applied<R> apply(long offset, long timeMs, C command) {
        Applied<R> applied = super.apply(offset, timeMs, command);
        if (armed) {
            armed = false;
            throw new IllegalStateException("breaks once");
        }
        return applied;
    }
}
