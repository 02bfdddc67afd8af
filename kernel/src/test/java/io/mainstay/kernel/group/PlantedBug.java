package io.mainstay.kernel.group;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;

/// Where a test plants a bug: each part of a node may be replaced by a broken one. This one plants none.
class PlantedBug {

    static final PlantedBug NONE = new PlantedBug();

    HoldRules rules() {
        return new HoldRules();
    }

    /// Whether a new node looks for those that are there, if it is told to.
    boolean joins(boolean configured) {
        return configured;
    }

    Disk disk(Disk intact) {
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
