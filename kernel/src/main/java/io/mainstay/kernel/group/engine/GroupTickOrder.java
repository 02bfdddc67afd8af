package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.journal.Journal;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// Chooses the groups that a driver iteration ticks, so that bulk writes delay small ones little.
///
/// A group is *bulk* if its last append was large. An iteration ticks all other groups, and at most
/// one bulk group, in FIFO order. If the others have work, the bulk group first skips one iteration,
/// so that their records are synced and their frames are sent ahead of its own.
///
/// Confined to the driver thread.
final class GroupTickOrder {
    /// The journal's backlog, in units of `bulkBytes`, above which a bulk leader appends only one
    /// batch per sync. This bounds the data that the sync of a small write has to cover.
    private static final int MAX_UNSYNCED_APPENDS = 32;

    private final List<GroupRunner> hosted;
    private final Journal journal;
    private final long bulkBytes;
    private final List<GroupRunner> ticked = new ArrayList<>();
    private final SequencedSet<GroupRunner> waiting = new LinkedHashSet<>();
    private boolean yielded;

    GroupTickOrder(List<GroupRunner> hosted, Journal journal, int bulkBytes) {
        this.hosted = hosted;
        this.journal = journal;
        this.bulkBytes = bulkBytes;
    }

    /// Returns the groups that the last [#tick] has ticked.
    List<GroupRunner> ticked() {
        return ticked;
    }

    /// Ticks groups, and returns the nanoseconds until the next call is due.
    long tick(long now) {
        ticked.clear();
        long wait = Long.MAX_VALUE;
        boolean hasSmallWork = false;
        for (GroupRunner runner : hosted) {
            boolean hasWork = runner.hasWork(now);
            if (hasWork && isBulk(runner)) {
                waiting.add(runner);
                continue;
            }
            if (!runner.isIdle(now)) {
                hasSmallWork |= hasWork;
                tick(runner, now);
            }
            wait = Math.min(wait, runner.dueAt() - now);
        }
        yielded = !waiting.isEmpty() && hasSmallWork && !yielded;
        if (!waiting.isEmpty() && !yielded) {
            GroupRunner next = waiting.removeFirst();
            // The replica may have been removed while it waited.
            if (hosted.contains(next)) {
                tick(next, now);
                wait = Math.min(wait, next.dueAt() - now);
            }
        }
        return waiting.isEmpty() ? wait : 0;
    }

    private boolean isBulk(GroupRunner runner) {
        return runner.lastAppendBytes() >= bulkBytes;
    }

    private void tick(GroupRunner runner, long now) {
        long synced = journal.synced();
        boolean throttled =
                isBulk(runner)
                        && journal.end() - synced >= MAX_UNSYNCED_APPENDS * bulkBytes
                        && journal.endOf(runner.group().id) > synced;
        runner.tick(now, throttled);
        ticked.add(runner);
    }
}
