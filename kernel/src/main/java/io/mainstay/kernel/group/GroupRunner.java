package io.mainstay.kernel.group;

import java.util.concurrent.TimeUnit;

/// A raft group with a member on this node: what everybody may ask, and its two halves, which a rebuild replaces.
final class GroupRunner {

    private static final long MAX_WAIT_NANOS = TimeUnit.HOURS.toNanos(1);

    /// What nobody tells a group, such as how the journal grows, it sees with the first turn after so long.
    private static final long MAX_IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final LocalGroup group;
    private final GroupRebuilder rebuilder;
    private volatile GroupEngine engine;
    private volatile GroupApplier applier;
    private boolean ready;

    // Of the driver.
    private long dueAt;
    private long idleUntil;

    GroupRunner(LocalGroup group, GroupEngine engine, GroupApplier applier, RebuilderFactory rebuilderFactory) {
        this.group = group;
        this.engine = engine;
        this.applier = applier;
        this.rebuilder = rebuilderFactory.create(this::install);
    }

    /// Makes what brings the group back, given where its new halves go.
    interface RebuilderFactory {
        GroupRebuilder create(GroupRebuilder.Installer installer);
    }

    private void install(GroupEngine newEngine, GroupApplier newApplier) {
        engine = newEngine;
        applier = newApplier;
    }

    LocalGroup group() {
        return group;
    }

    GroupRebuilder rebuilder() {
        return rebuilder;
    }

    GroupEngine engine() {
        return engine;
    }

    GroupApplier applier() {
        return applier;
    }

    /// Whether the driver may pass it over: most groups have nothing to do in most turns, and to ask each of their parts costs as much as the work of the others.
    boolean isIdle(long now) {
        return !group.active && now - idleUntil < 0;
    }

    /// When it wants its next turn, if nothing happens.
    long dueAt() {
        return dueAt;
    }

    /// The turn of the driver's half.
    void tick(long now) {
        group.active = false;
        long wait = Math.min(Math.min(engine.tick(), rebuilder.tick()), MAX_WAIT_NANOS);
        dueAt = group.clock.nanoTime() + wait;
        boolean staysActive = group.isFenced() || engine.needsSync();
        idleUntil = staysActive ? now : now + Math.min(wait, MAX_IDLE_NANOS);
    }

    /// See [GroupApplier#applyCheapRound].
    boolean applyCheap() {
        return !ready || applier.applyCheapRound();
    }

    /// Apply thread: true once, when the group is [served][LocalGroup#isReady] for the first time
    /// or is [broken][#isBroken].
    boolean becomesReady() {
        if (ready || !(group.isReady() || isBroken())) {
            return false;
        }
        ready = true;
        return true;
    }

    /// Whether the group is fenced and rebuilds do not help, so that the node starts without it.
    /// Every other group depends on `meta`, which is therefore always waited for. Any thread.
    boolean isBroken() {
        return group.info.kind() != GroupKind.META
                && group.isFenced()
                && !group.journal.hasFailed()
                && (group.isPermanentlyFenced() || rebuilder.isFailingRepeatedly());
    }
}
