package io.mainstay.head.messaging;

/// Blocks a connection that publishes during a resource alarm, and has its protocol notify the
/// client. Also notifies a connection whose reads are paused because its publishes wait for a queue
/// leader.
///
/// A connection that has published before is notified when the alarm is raised, but blocked only at
/// its next publish. Until then it can consume and acknowledge, which is what clears the alarm.
/// Connections that only consume are unaffected. Confined to the event loop.
public final class PublisherBlocker {
    private static final String LEADERLESS_REASON = "waiting for a queue leader to be elected";

    private final MessagingConnection connection;
    private boolean hasPublished;
    private boolean leaderless;
    private boolean notified;
    private boolean blocked;

    PublisherBlocker(MessagingConnection connection) {
        this.connection = connection;
    }

    /// Whether a publish waits.
    public boolean isBlocked() {
        return blocked;
    }

    /// Records that a publish is next.
    ///
    /// @return whether it must wait, and with it the frames that must not overtake it
    public boolean onPublish() {
        hasPublished = true;
        update();
        blocked = notified;
        return blocked;
    }

    /// Records whether reads are paused because the connection reached its pending limit on
    /// leaderless queues.
    public void setLeaderless(boolean value) {
        if (value != leaderless) {
            leaderless = value;
            update();
        }
    }

    /// Re-evaluates the state, for example after the alarm is raised or cleared, and notifies the
    /// client of a change.
    void update() {
        String alarm = hasPublished ? connection.alarmReason() : "";
        boolean shouldBlock = hasPublished && (leaderless || !alarm.isEmpty());
        if (shouldBlock == notified) {
            return;
        }
        notified = shouldBlock;
        blocked &= shouldBlock;
        if (shouldBlock) {
            connection.onBlocked(alarm.isEmpty() ? LEADERLESS_REASON : alarm);
        } else {
            connection.onUnblocked();
        }
        connection.scheduleFlush();
    }
}
