package io.mainstay.messaging.mqtt.service;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.messaging.mqtt.state.MqttMachine;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/// Charges the MQTT state to the node's memory, and derives the limit that the node sends with its
/// commands. That one number bounds each of three parts: sessions, retained messages and the outbox.
/// Thread-safe.
public final class MqttMemory {

    private static final int PARTS = 3;
    private static final int HEAP_DIVISOR = 16;

    private final MemoryTree tree;
    private final StoreMemory memory;
    private final long configuredBytes;
    private final Supplier<MqttMachine.@Nullable Stats> replica;

    /// @param configuredBytes the operator's limit for each part, or 0
    /// @param replica returns null while this node has no replica of the state
    public MqttMemory(
            MemoryTree tree, long configuredBytes, Supplier<MqttMachine.@Nullable Stats> replica) {
        this.tree = tree;
        this.configuredBytes = configuredBytes;
        this.replica = replica;
        memory = tree.store(StoreKind.MQTT);
        memory.configure(PARTS * configuredBytes);
        memory.measureWith(() -> totalBytes(replica.get()));
    }

    public long partLimitBytes() {
        long maxBytes =
                configuredBytes > 0 ? configuredBytes : tree.smallestHeapBytes() / HEAP_DIVISOR;
        if (!memory.isLimitShared()) {
            return maxBytes;
        }
        MqttMachine.Stats stats = replica.get();
        long freeBytes = memory.limitBytes() - totalBytes(stats);
        return Math.min(
                maxBytes, Math.max(tree.minimumBytes(), largestPartBytes(stats) + freeBytes));
    }

    private static long totalBytes(MqttMachine.@Nullable Stats stats) {
        return stats == null
                ? 0
                : stats.sessionBytes()
                        + stats.retainedBytes()
                        + stats.outboxBytes()
                        + stats.stagedBytes();
    }

    private static long largestPartBytes(MqttMachine.@Nullable Stats stats) {
        return stats == null
                ? 0
                : Math.max(
                        stats.sessionBytes(), Math.max(stats.retainedBytes(), stats.outboxBytes()));
    }
}
