package io.mainstay.messaging.queue.remote;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.messaging.client.LargeDeliveryWindow;

/// The memory that a leader's [RemoteDeliveryWindow]s share.
///
/// @param ahead for deliveries that may have to wait on the consumer's node
/// @param maxAheadBytes the limit of `ahead` that the smallest node can bear
/// @param transfers for deliveries that the consumer's node has granted
/// @param smallBodyBytes the max body that a consumer without a backlog gets from an exhausted budget
public record RemoteDeliveryBudget(
        MemoryPool ahead, long maxAheadBytes, MemoryPool transfers, int smallBodyBytes) {

    public static RemoteDeliveryBudget of(MemoryTree memory) {
        return new RemoteDeliveryBudget(
                memory.pool(PoolKind.REMOTE_DELIVERIES),
                PoolKind.REMOTE_DELIVERIES.max().applyTo(memory.smallestHeapBytes()),
                memory.pool(PoolKind.REMOTE_TRANSFERS),
                LargeDeliveryWindow.MAX_SMALL_BYTES);
    }
}
