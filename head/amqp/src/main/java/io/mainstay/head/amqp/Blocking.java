package io.mainstay.head.amqp;

import io.mainstay.head.amqp.wire.MethodId;
import io.mainstay.head.amqp.wire.MethodWriter;
import io.mainstay.messaging.api.PublishAlarm;

/// Makes a connection wait that publishes while the alarm rings, and tells one that is read no further since what it published waits for a queue's leader. One that published earlier is told when the alarm rings, and blocked with its next publish: until then
/// it consumes and acknowledges, which is what ends the alarm. One that only consumes is not touched. Event loop only.
final class Blocking {

    private static final String LEADERLESS = "queues wait for a node that leads them";

    private final PublishAlarm alarm;
    private final MethodWriter out;
    private final boolean tellable;
    private boolean publisher;
    private boolean leaderless;
    private boolean told;
    private boolean blocked;

    /// @param tellable whether the client wants to know
    Blocking(PublishAlarm alarm, MethodWriter out, boolean tellable) {
        this.alarm = alarm;
        this.out = out;
        this.tellable = tellable;
    }

    boolean blocked() {
        return blocked;
    }

    /// A publish is here.
    ///
    /// @return whether it must wait
    boolean publishing() {
        publisher = true;
        changed();
        blocked = told;
        return blocked;
    }

    /// It is read no further, since it has published as much as it may to queues that nobody leads; or that is over.
    void leaderless(boolean is) {
        if (is != leaderless) {
            leaderless = is;
            changed();
        }
    }

    /// The alarm rings, or ends.
    void changed() {
        boolean now = publisher && (leaderless || alarm.isBlocked());
        if (now == told) {
            return;
        }
        told = now;
        blocked &= now;
        if (tellable && now) {
            out.connectionBlocked(alarm.isBlocked() ? alarm.reason() : LEADERLESS);
        } else if (tellable) {
            out.bare(0, MethodId.CONNECTION_UNBLOCKED);
        }
    }
}
