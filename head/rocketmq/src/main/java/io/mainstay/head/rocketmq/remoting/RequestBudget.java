package io.mainstay.head.rocketmq.remoting;

import io.mainstay.common.memory.MemoryAccount;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;

/// Charges the pending requests of one connection to the node's memory. Confined to its event loop.
///
/// The connection stops reading while ordinary requests use too much. Long polls do not finish by
/// themselves, so they have a separate pool, above which they are rejected.
final class RequestBudget {

    /// One connection may use this fraction of each pool.
    private static final int SHARE = 4;

    private final MemoryAccount requests;
    private final MemoryAccount polls;
    private final Runnable resume;
    private boolean isAboveShare;

    /// @param resume called on any thread, when there may be room again
    RequestBudget(MemoryTree memory, Runnable resume) {
        this.requests = new MemoryAccount(memory.pool(PoolKind.ROCKETMQ_REQUESTS), resume);
        this.polls = new MemoryAccount(memory.pool(PoolKind.ROCKETMQ_POLLS));
        this.resume = resume;
    }

    /// Whether another request may start. If not, the connection is resumed later.
    boolean hasRoom() {
        isAboveShare = exceedsShare(requests);
        return !isAboveShare && requests.hasRoomOrWait();
    }

    private static boolean exceedsShare(MemoryAccount account) {
        return account.heldBytes() >= account.pool().limitBytes() / SHARE;
    }

    void acquire(long bytes) {
        requests.add(bytes);
    }

    void release(long bytes) {
        requests.release(bytes);
        if (isAboveShare) {
            resume.run();
        }
    }

    boolean tryAcquirePoll(long bytes) {
        return !exceedsShare(polls) && polls.tryAddOrBeAlone(bytes);
    }

    void releasePoll(long bytes) {
        polls.release(bytes);
    }

    long heldBytes() {
        return requests.heldBytes() + polls.heldBytes();
    }
}
