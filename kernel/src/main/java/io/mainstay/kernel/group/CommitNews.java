package io.mainstay.kernel.group;

import java.util.concurrent.TimeUnit;

/// How soon a follower wants to hear that the last batch of its log is committed.
///
/// A leader tells it at once, which is a second question and answer for each batch; it may come with the next batch instead. Queues are served by their leader, so their followers
/// always wait for that. Those of other groups are read, and wait only while batch follows batch. Driver thread only.
final class CommitNews {

    private static final int QUEUES_MS = 20;
    private static final int BUSY_MS = 5;

    /// So many batches in a row make a group busy. Where the next one comes only when this follower has told its clients, as with a lock that is handed on, one of so many is late.
    private static final int BUSY_BATCHES = 32;

    private final GroupKind kind;
    private long logEnd;
    private long grewAt;
    private long quickBatches;
    private boolean waited;

    CommitNews(GroupKind kind) {
        this.kind = kind;
    }

    /// The follower asks for more: for how many milliseconds the leader may keep the news to itself; 0: it must not.
    ///
    /// @param end of the follower's log
    /// @param mayWait there will be news, and nobody here has submitted a command
    int untoldMs(long end, boolean mayWait, long now) {
        if (kind == GroupKind.QUEUES) {
            return mayWait ? QUEUES_MS : 0;
        }
        if (end != logEnd) {
            boolean quick = now - grewAt < TimeUnit.MILLISECONDS.toNanos(BUSY_MS);
            quickBatches = quick ? quickBatches + 1 : 0;
            logEnd = end;
            grewAt = now;
        } else if (waited) {
            // In vain.
            quickBatches = 0;
        }
        waited = mayWait && quickBatches >= BUSY_BATCHES;
        return waited ? BUSY_MS : 0;
    }
}
