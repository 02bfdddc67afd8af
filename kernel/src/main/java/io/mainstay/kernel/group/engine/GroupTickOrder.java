package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.journal.Journal;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// Chooses the groups that a driver iteration ticks, so that bulk writes delay small ones little.
///
/// A group is *bulk* if its last append was large. An iteration ticks all other groups, and then
/// bulk groups in FIFO order, until these have appended or sent a budget of bytes. If the others have
/// work, the bulk groups first skip one iteration, so that the small writes are synced and sent first.
///
/// Confined to the driver thread.
final class GroupTickOrder {
    /// The journal's backlog, in units of `bulkBytes`, above which a bulk leader appends only one
    /// batch per sync. This bounds the data that the sync of a small write has to cover.
    private static final int MAX_UNSYNCED_APPENDS = 32;

    /// The budget of one iteration, in units of `bulkBytes`.
    private static final int APPENDS_PER_ITERATION = 8;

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
        long budget = yielded ? 0 : APPENDS_PER_ITERATION * bulkBytes;
        while (budget > 0 && !waiting.isEmpty()) {
            GroupRunner next = waiting.removeFirst();
            // The replica may have been removed while it waited.
            if (hosted.contains(next)) {
                long before = bytesMoved(next.group());
                tick(next, now);
                budget -= bytesMoved(next.group()) - before;
                wait = Math.min(wait, next.dueAt() - now);
            }
        }
        return waiting.isEmpty() ? wait : 0;
    }

    private static long bytesMoved(LocalGroup group) {
        return group.log.appendedBytes() + group.scheduler.outbox().totalBytes();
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
