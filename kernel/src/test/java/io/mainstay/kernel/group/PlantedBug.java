package io.mainstay.kernel.group;

import io.mainstay.kernel.group.engine.GroupClock;
import io.mainstay.kernel.group.log.JournalStateStore;
import io.mainstay.kernel.group.snapshot.SnapshotStore;
import io.mainstay.kernel.group.transport.HoldRules;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;

/// Hooks through which a test replaces components of a node with buggy ones. This base class plants
/// no bug.
public class PlantedBug {

    public static final PlantedBug NONE = new PlantedBug();

    HoldRules rules() {
        return new HoldRules();
    }

    /// Whether a new node joins the existing cluster, given whether it is configured to.
    boolean joins(boolean configured) {
        return configured;
    }

    public Disk disk(Disk intact) {
        return intact;
    }

    Journal journal(Journal intact) {
        return intact;
    }

    <C, R> StateMachine<C, R> machine(StateMachine<C, R> intact, Clock clock) {
        return intact;
    }

    GroupClock time(Clock clock) {
        return new GroupClock(clock);
    }

    JournalStateStore store(int group, int nodeId, Journal journal) {
        return new JournalStateStore(group, nodeId, journal);
    }

    SimLog log(int group, Journal journal, SnapshotStore snapshots, SimChecker checker) {
        return new SimLog(group, journal, snapshots, checker);
    }
}
