package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.messaging.api.PublishAlarm;

/// Blocks a connection that publishes during a resource alarm, and sends `connection.blocked` and
/// `connection.unblocked`. Also notifies a connection whose reads are paused because its publishes
/// wait for a queue leader.
///
/// A connection that has published before is notified when the alarm is raised, but blocked only at
/// its next publish. Until then it can consume and acknowledge, which is what clears the alarm.
/// Connections that only consume are unaffected. Confined to the event loop.
final class PublisherBlocker {

    private static final String LEADERLESS_REASON = "waiting for a queue leader to be elected";

    private final PublishAlarm alarm;
    private final MethodWriter out;
    private final boolean supportsNotification;
    private boolean hasPublished;
    private boolean leaderless;
    private boolean notified;
    private boolean blocked;

    /// @param supportsNotification whether the client has the `connection.blocked` capability
    PublisherBlocker(PublishAlarm alarm, MethodWriter out, boolean supportsNotification) {
        this.alarm = alarm;
        this.out = out;
        this.supportsNotification = supportsNotification;
    }

    boolean isBlocked() {
        return blocked;
    }

    /// Records that a publish has arrived.
    ///
    /// @return whether the publish must wait
    boolean onPublish() {
        hasPublished = true;
        update();
        blocked = notified;
        return blocked;
    }

    /// Records whether reads are paused because the connection reached its pending limit on
    /// leaderless queues.
    void setLeaderless(boolean value) {
        if (value != leaderless) {
            leaderless = value;
            update();
        }
    }

    /// Re-evaluates the state, for example after the alarm is raised or cleared, and notifies the
    /// client of a change.
    void update() {
        boolean shouldBlock = hasPublished && (leaderless || alarm.isBlocked());
        if (shouldBlock == notified) {
            return;
        }
        notified = shouldBlock;
        blocked &= shouldBlock;
        if (supportsNotification && shouldBlock) {
            out.connectionBlocked(alarm.isBlocked() ? alarm.reason() : LEADERLESS_REASON);
        } else if (supportsNotification) {
            out.emptyMethod(0, MethodId.CONNECTION_UNBLOCKED);
        }
    }
}
