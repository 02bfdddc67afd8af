package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.messaging.api.PublishAlarm;

/// Makes a connection wait that publishes while the alarm rings, and tells one that is read no further since what it published waits for a queue's leader. One that published earlier is told when the alarm rings, and blocked with its next publish: until then
/// it consumes and acknowledges, which is what ends the alarm. One that only consumes is not touched. Event loop only.
final class PublisherBlocker {

    private static final String LEADERLESS_REASON = "waiting for a queue leader to be elected";

    private final PublishAlarm alarm;
    private final MethodWriter out;
    private final boolean supportsNotification;
    private boolean hasPublished;
    private boolean leaderless;
    private boolean notified;
    private boolean blocked;

    /// @param supportsNotification whether the client wants to know
    PublisherBlocker(PublishAlarm alarm, MethodWriter out, boolean supportsNotification) {
        this.alarm = alarm;
        this.out = out;
        this.supportsNotification = supportsNotification;
    }

    boolean isBlocked() {
        return blocked;
    }

    /// A publish is here.
    ///
    /// @return whether it must wait
    boolean onPublish() {
        hasPublished = true;
        update();
        blocked = notified;
        return blocked;
    }

    /// It is read no further, since it has published as much as it may to queues that nobody leads; or that is over.
    void setLeaderless(boolean value) {
        if (value != leaderless) {
            leaderless = value;
            update();
        }
    }

    /// The alarm rings, or ends.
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
