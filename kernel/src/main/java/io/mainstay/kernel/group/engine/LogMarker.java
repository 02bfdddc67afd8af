package io.mainstay.kernel.group.engine;

import io.mainstay.common.codec.Encoded;
import io.mainstay.kernel.group.RaftGroup;

import org.apache.kafka.server.common.OffsetAndEpoch;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// Reads the end of a leader's log, and can keep it from growing for a moment. See
/// [io.mainstay.kernel.runtime.ConsistentCut].
public final class LogMarker {
    /// The end of a log in one term.
    @Encoded
    public record Mark(int term, long endOffset) {}

    private LogMarker() {}

    static boolean isPaused(LocalGroup group) {
        return group.clock.nanoTime() - group.appendsPausedUntil < 0
                || group.scheduler.wiring().isFrozen;
    }

    /// Pauses appends, and reads the mark. Proposals wait meanwhile. Does nothing while the replica
    /// is fenced.
    ///
    /// @param maxMs the time after which appends resume by themselves
    public static void pause(RaftGroup leader, long maxMs, Consumer<Mark> done) {
        mark((LocalGroup) leader, TimeUnit.MILLISECONDS.toNanos(maxMs), done);
    }

    /// Reads the mark and resumes appends. Calls `done` once the log is committed up to the mark, and
    /// a quorum has confirmed since that this replica still leads the mark's term.
    public static void resume(RaftGroup leader, Consumer<Mark> done, Runnable deposed) {
        LocalGroup group = (LocalGroup) leader;
        mark(
                group,
                0,
                mark ->
                        group.whenApplied(
                                mark.endOffset - 1,
                                () -> confirm(group, mark, done, deposed),
                                _ -> deposed.run()));
    }

    /// Keeps a data replica that falls behind from fetching its leader's snapshot, which would replace
    /// its log and its files. It still votes. Any thread.
    ///
    /// @return ends the deferral; call it once
    public static Runnable deferSnapshotInstall(RaftGroup replica) {
        AtomicInteger deferrals = ((LocalGroup) replica).installDeferrals;
        deferrals.incrementAndGet();
        return deferrals::decrementAndGet;
    }

    /// Returns the offset of a replica's latest snapshot, below which its log cannot be cut.
    public static long latestSnapshotOffset(RaftGroup replica) {
        return ((LocalGroup) replica).log.latestSnapshotId().map(OffsetAndEpoch::offset).orElse(0L);
    }

    private static void mark(LocalGroup group, long pauseNanos, Consumer<Mark> done) {
        group.runOnDriver(
                () -> {
                    group.appendsPausedUntil = group.clock.nanoTime() + pauseNanos;
                    Mark mark = new Mark(group.leaderTerm, group.log.endOffset().offset());
                    group.runCallback("log mark", () -> done.accept(mark));
                });
    }

    private static void confirm(
            LocalGroup group, Mark mark, Consumer<Mark> done, Runnable deposed) {
        group.awaitReadable(
                () -> {
                    if (mark.term >= 0 && group.leaderTerm == mark.term) {
                        done.accept(mark);
                    } else {
                        deposed.run();
                    }
                },
                _ -> deposed.run());
    }
}
