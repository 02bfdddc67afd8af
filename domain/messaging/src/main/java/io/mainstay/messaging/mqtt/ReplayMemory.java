package io.mainstay.messaging.mqtt;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.messaging.api.MessagingProtocol;

/// One connection's memory for a large retained or resumed message, from its read until it is sent.
/// Take it only for a message that the client can receive at once, so that a stalled client holds
/// none. Confined to the event loop.
final class ReplayMemory {
    /// Smaller messages are not counted.
    static final int ALLOWANCE_BYTES = 64 << 10;

    private final MemoryAccount message;

    /// Holds nothing: the message moves to this pool when it is sent.
    private final MemoryAccount output;

    ReplayMemory(MemoryTree memory, MqttTransport transport) {
        Runnable onRoom = () -> transport.execute(transport::scheduleFlush);
        message = new MemoryAccount(memory.pool(PoolKind.MQTT_REPLAYS), onRoom);
        output =
                new MemoryAccount(
                        memory.pool(PoolKind.SOCKET_BUFFERS)
                                .partOf(MessagingProtocol.MQTT50.family()),
                        onRoom);
    }

    /// @return false if the message must wait, in which case a flush is scheduled later
    boolean tryHold(int bytes) {
        return message.heldBytes() > 0 || (output.hasRoomOrWait() && message.addOrWait(bytes));
    }

    void release() {
        message.releaseAll();
    }

    void close() {
        message.close();
        output.close();
    }
}
