package io.mainstay.messaging.mqtt.state;

import io.mainstay.kernel.group.StateMachine;
import io.mainstay.messaging.mqtt.command.LoggedMessage;
import io.mainstay.messaging.mqtt.command.StagedDelivery;

import java.util.TreeMap;

/// The messages of all sessions that the log must keep, ordered by address.
final class LoggedPayloads {
    private final TreeMap<Long, LoggedMessage> byAddress = new TreeMap<>();
    private long liveBytes;

    /// Ignores a delivery whose message is not in the log, as [#remove] does.
    void add(StagedDelivery delivery) {
        if (delivery.location() instanceof LoggedMessage location) {
            byAddress.put(location.address(), location);
            liveBytes += location.bytes() + StateMachine.PAYLOAD_OVERHEAD_BYTES;
        }
    }

    void remove(StagedDelivery delivery) {
        if (delivery.location() instanceof LoggedMessage location) {
            byAddress.remove(location.address());
            liveBytes -= location.bytes() + StateMachine.PAYLOAD_OVERHEAD_BYTES;
        }
    }

    long liveBytes() {
        return liveBytes;
    }

    long firstAddress() {
        return byAddress.isEmpty() ? Long.MAX_VALUE : byAddress.firstKey();
    }

    void forEach(long from, long to, StateMachine.PayloadSink sink) {
        if (from < to) {
            byAddress
                    .subMap(from, to)
                    .forEach((address, each) -> sink.accept(address, each.bytes()));
        }
    }
}
