package io.mainstay.kernel.group;

import java.util.concurrent.TimeUnit;

/// How soon a follower wants to hear that the last batch of its log is committed.
///
/// A leader tells it at once, which is a second question and answer for each batch; it may come with the next batch instead. Queues are served by their leader, so their followers
/// always wait for that. Those of other groups are read, and wait only while batch follows batch. Driver thread only.
final class CommitNotifyPolicy {

    private static final int DATA_GROUP_DELAY_MS = 20;
    private static final int BUSY_DELAY_MS = 5;

    /// So many batches in a row make a group busy. Where the next one comes only when this follower has told its clients, as with a lock that is handed on, one of so many is late.
    private static final int BUSY_BATCHES = 32;

    private final GroupKind kind;
    private long logEnd;
    private long grewAt;
    private long quickBatches;
    private boolean delayed;

    CommitNotifyPolicy(GroupKind kind) {
        this.kind = kind;
    }

    /// The follower asks for more: for how many milliseconds the leader may keep the news to
    /// itself; 0: it must not.
    ///
    /// @param end of the follower's log
    /// @param mayDelay there will be news, and nobody here has submitted a command
    int maxDelayMs(long end, boolean mayDelay, long now) {
        if (kind == GroupKind.QUEUES) {
            return mayDelay ? DATA_GROUP_DELAY_MS : 0;
        }
        if (end != logEnd) {
            boolean quick = now - grewAt < TimeUnit.MILLISECONDS.toNanos(BUSY_DELAY_MS);
            quickBatches = quick ? quickBatches + 1 : 0;
            logEnd = end;
            grewAt = now;
        } else if (delayed) {
            // In vain.
            quickBatches = 0;
        }
        delayed = mayDelay && quickBatches >= BUSY_BATCHES;
        return delayed ? BUSY_DELAY_MS : 0;
    }
}
