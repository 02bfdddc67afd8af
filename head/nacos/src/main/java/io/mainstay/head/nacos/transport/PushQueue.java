package io.mainstay.head.nacos.transport;

import io.mainstay.head.nacos.wire.NacosMessage;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/// The pushes of one connection. Each key has at most one unacked push, and later ones for that key are merged,
/// so a slow client costs one entry per subscription. Confined to the event loop.
///
/// ```
/// add → waiting → (stream writable, key has no unacked push) → unacked → ack → done
///          ↑__________________ two ticks without an ack ________|
/// ```
final class PushQueue {
    private static final int MAX_UNACKED = 64;

    /// The stream to the client.
    interface Output {
        boolean isWritable();

        void send(NacosMessage message);
    }

    private record Unacked(
            String requestId, Supplier<@Nullable NacosMessage> source, long sentAtTick) {}

    private final Output output;
    private final Map<Object, Supplier<@Nullable NacosMessage>> waiting = new LinkedHashMap<>(2);
    private final Map<Object, Unacked> unacked = new LinkedHashMap<>(2);
    private long ticks;
    private boolean isSending;

    PushQueue(Output output) {
        this.output = output;
    }

    void add(Object key, Supplier<@Nullable NacosMessage> source) {
        waiting.put(key, source);
        sendWaiting();
    }

    void cancel(Object key) {
        waiting.remove(key);
        unacked.remove(key);
        sendWaiting();
    }

    void onAck(String requestId) {
        unacked.values().removeIf(push -> push.requestId().equals(requestId));
        sendWaiting();
    }

    /// Retries the pushes that have been unacked for a whole interval.
    void tick() {
        ticks++;
        unacked.entrySet()
                .removeIf(
                        entry -> {
                            boolean isDue = ticks - entry.getValue().sentAtTick() > 1;
                            if (isDue) {
                                waiting.putIfAbsent(entry.getKey(), entry.getValue().source());
                            }
                            return isDue;
                        });
        sendWaiting();
    }

    /// A source or the output may call back into this queue.
    void sendWaiting() {
        if (isSending) {
            return;
        }
        isSending = true;
        try {
            for (Object key = nextKey(); key != null && output.isWritable(); key = nextKey()) {
                Supplier<@Nullable NacosMessage> source =
                        Objects.requireNonNull(waiting.remove(key));
                NacosMessage message = source.get();
                if (message != null) {
                    unacked.put(key, new Unacked(message.requestId(), source, ticks));
                    output.send(message);
                }
            }
        } finally {
            isSending = false;
        }
    }

    private @Nullable Object nextKey() {
        if (unacked.size() < MAX_UNACKED) {
            for (Object key : waiting.keySet()) {
                if (!unacked.containsKey(key)) {
                    return key;
                }
            }
        }
        return null;
    }
}
