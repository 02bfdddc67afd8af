package io.mainstay.rocketmq.broker;

import static io.mainstay.topics.api.GroupOffsetStore.NONE;

import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.topics.api.GroupOffsetStore;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/// Tracks one member's queries, pulls and commits in one queue, on one connection. Thread-safe.
///
/// While members subscribe differently, a commit cannot move a position back, and a pull skips what
/// others have consumed. The order of a member's requests shows the exceptions:
///
/// - After a *reset*, a push consumer commits its old offset for another 10 s.
/// - A pull consumer *seeks* by pulling a lower offset, and then replays all messages of its filter.
/// - Its first pull without a query may be a seek, or may *resume* after a failover. Unless it has
///   announced a seek, it replays only its own share, as the member that has the queue in RocketMQ.
/// - A member that has not queried here has an *unchecked start*, as has one that changes its filter.
///   If its offset may be that of another filter, it is *sent back* to the position of its own.
/// - An orderly member *hands over* its lock once it has committed every message that it received.
final class QueueProgress {
    /// The estimated heap, with the entry of a map.
    static final long BYTES = 224;

    /// A client follows one reset after another, and takes 10 s for each.
    private static final long RESET_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// Lets the other members take the lock; they try at least every 20 s.
    private static final long RELOCK_NANOS = TimeUnit.SECONDS.toNanos(25);

    /// A member keeps a lock that it has got back, because the others may not lock at all.
    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(50);

    private final Clock clock;

    /// The target of a reset that the member has not followed yet.
    private long resetOffset = NONE;

    private long resetNanos;

    /// The reader whose position the member is known to have started from.
    private int checkedReader = GroupOffsetStore.NO_READER;

    /// The position of the member's reader, while the member may commit the offset of another one.
    private long ownStart = NONE;

    /// The offset that the member was wrong to start at, and that it may still commit.
    private long sentBackFrom = NONE;

    /// The offset of the latest pull, and the one that the member should pull next.
    private long pullOffset = NONE;

    private long nextOffset = NONE;
    private long pullNanos;

    /// The offset after the last message that the member may still be consuming.
    private long deliveredEnd = NONE;

    private long committed = NONE;

    /// Whether the latest query found no offset, and the offset of the first pull after it.
    private boolean isUncommitted;

    private long firstOffset = NONE;

    private boolean isSeeking;
    private boolean isSeekAnnounced;
    private boolean isResuming;
    private long replayEnd;

    /// The reader that is known to have no [ConsumedRanges] before it.
    private int caughtUpReader = GroupOffsetStore.NO_READER;

    private boolean hasReleasedLock;
    private long releasedNanos;

    QueueProgress(Clock clock) {
        this.clock = clock;
        releasedNanos = clock.nanoTime() - HANDOVER_NANOS;
    }

    synchronized void onReset(long offset) {
        resetOffset = offset;
        isUncommitted = false;
        pullOffset = NONE;
        resetNanos = clock.nanoTime();
    }

    synchronized boolean hasUncheckedStart(int reader) {
        return reader != GroupOffsetStore.NO_READER && reader != checkedReader && !isSeekAnnounced;
    }

    synchronized boolean hasOtherReader(int reader) {
        return checkedReader != GroupOffsetStore.NO_READER && checkedReader != reader;
    }

    /// @param position that of the reader if the member may have started beyond it, otherwise [GroupOffsetStore#NONE]
    synchronized void onStartChecked(int reader, long position) {
        if (hasUncheckedStart(reader)) {
            ownStart = position;
            if (position == NONE) {
                trustStart(reader);
            }
        }
    }

    private void trustStart(int reader) {
        checkedReader = reader;
        ownStart = NONE;
        sentBackFrom = NONE;
    }

    /// The member starts over at a committed offset, which may be [GroupOffsetStore#NONE].
    synchronized void onQuery(int reader, long offset) {
        trustStart(reader);
        resetOffset = NONE;
        pullOffset = NONE;
        nextOffset = Math.max(0, offset);
        deliveredEnd = 0;
        committed = offset;
        isUncommitted = offset == NONE;
        firstOffset = NONE;
        isSeeking = false;
        replayEnd = 0;
    }

    /// Whether a commit would undo a reset.
    synchronized boolean isStale(long offset) {
        if (offset == resetOffset || clock.nanoTime() - resetNanos > RESET_NANOS) {
            resetOffset = NONE;
        }
        return resetOffset != NONE;
    }

    /// Whether a commit may still be the offset of another reader. A pull consumer that was sent back
    /// commits its old offset until the application has taken the earlier messages.
    synchronized boolean maySkipMessages(int reader, long offset) {
        if (ownStart == NONE) {
            return hasUncheckedStart(reader);
        }
        if (offset <= ownStart) {
            return false;
        }
        if (hasUncheckedStart(reader) || offset <= sentBackFrom || offset > nextOffset) {
            return true;
        }
        trustStart(reader);
        return false;
    }

    /// Returns whether the offset is below the member's previous one.
    synchronized boolean onCommit(long offset) {
        boolean isRewind = offset < committed;
        committed = offset;
        isUncommitted = false;
        return isRewind;
    }

    /// Returns the offset that the member chose in a queue without one, until its first commit; 0 before its first pull.
    synchronized OptionalLong uncommittedStart() {
        return isUncommitted ? OptionalLong.of(Math.max(0, firstOffset)) : OptionalLong.empty();
    }

    /// Whether the member has pulled or committed up to an offset.
    synchronized boolean hasReached(long offset) {
        return offset <= Math.max(nextOffset, committed);
    }

    synchronized long pullAgeNanos() {
        return pullOffset == NONE ? Long.MAX_VALUE : clock.nanoTime() - pullNanos;
    }

    synchronized boolean isNextPull(long offset) {
        return offset == nextOffset;
    }

    synchronized void onSeekAnnounced() {
        isSeekAnnounced = true;
        trustStart(checkedReader);
    }

    synchronized boolean isResuming() {
        return isResuming;
    }

    /// Returns the offset that the member must go back to instead, if any.
    ///
    /// @param maySeek whether the application chooses the offsets
    synchronized OptionalLong onPull(int reader, long offset, boolean maySeek) {
        if (hasUncheckedStart(reader) && ownStart != NONE) {
            if (offset > ownStart) {
                sentBackFrom = Math.max(sentBackFrom, offset);
                return OptionalLong.of(ownStart);
            }
            checkedReader = reader;
            if (!maySeek) {
                // A push consumer drops the queue, and with it the old offset.
                trustStart(reader);
            }
        }
        if (maySeek && (nextOffset == NONE || offset < nextOffset)) {
            isSeeking = true;
            isResuming =
                    !isSeekAnnounced
                            && (nextOffset == NONE || (isResuming && offset == pullOffset));
            replayEnd = Math.max(replayEnd, nextOffset);
        }
        if (firstOffset == NONE) {
            firstOffset = offset;
        }
        if (deliveredEnd == NONE) {
            deliveredEnd = offset;
        }
        pullOffset = offset;
        pullNanos = clock.nanoTime();
        nextOffset = offset;
        return OptionalLong.empty();
    }

    synchronized void onPulled(long offset, PullResult result) {
        if (offset == pullOffset) {
            nextOffset = result.nextOffset();
            if (!result.messages().isEmpty()) {
                deliveredEnd = result.messages().getLast().offset() + 1;
            }
        }
    }

    /// Returns nothing if the member has not pulled since a query or a reset.
    synchronized Optional<ClientRpcs.PullOffset> pullOffset(int queue) {
        return pullOffset == NONE
                ? Optional.empty()
                : Optional.of(
                        new ClientRpcs.PullOffset(
                                queue,
                                nextOffset,
                                TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - pullNanos)));
    }

    /// Whether a pull depends on the group's positions even if all members subscribe alike.
    synchronized boolean needsPosition(int reader) {
        return isSeeking || reader != caughtUpReader;
    }

    synchronized void setCatchingUp(int reader, boolean isCatchingUp) {
        caughtUpReader = isCatchingUp ? GroupOffsetStore.NO_READER : reader;
    }

    /// Returns the offset below which the member has asked to get consumed messages again.
    ///
    /// @param position that of the member's reader
    synchronized long replayEnd(long position) {
        if (isSeeking) {
            isSeeking = false;
            replayEnd = Math.max(replayEnd, position);
        }
        return replayEnd;
    }

    synchronized boolean mayHandOver() {
        return clock.nanoTime() - releasedNanos >= HANDOVER_NANOS;
    }

    /// Starts a handover, unless the member still has messages.
    synchronized boolean tryReleaseLock() {
        if (Math.max(0, committed) < deliveredEnd) {
            return false;
        }
        hasReleasedLock = true;
        releasedNanos = clock.nanoTime();
        return true;
    }

    synchronized boolean hasReleasedLock() {
        return hasReleasedLock;
    }

    synchronized boolean mayLock() {
        return clock.nanoTime() - releasedNanos >= RELOCK_NANOS;
    }

    synchronized void onLocked() {
        hasReleasedLock = false;
    }
}
