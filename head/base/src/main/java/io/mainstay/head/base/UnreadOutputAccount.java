package io.mainstay.head.base;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ResponseScheduler;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicLong;

/// Charges the output that waits for one HTTP or gRPC client to a limit that all of them share.
/// Output that the socket takes at once is never counted. Confined to the connection's event loop.
///
/// | the other connections hold | this one is closed if its output |
/// |---|---|
/// | half of the limit | has not shrunk for [#STALL_SECONDS] |
/// | the limit | grows beyond [#SMALL_BYTES] |
/// | one and a half times the limit | grows |
///
/// It is also closed if it stalls while others wait for it in a [ResponseScheduler].
public final class UnreadOutputAccount {
    private static final Logger LOG = LoggerFactory.getLogger(UnreadOutputAccount.class);
    static final AtomicLong CLOSED_CONNECTIONS = new AtomicLong();

    static final int STALL_SECONDS = 10;
    static final int SMALL_BYTES = 64 << 10;

    /// The output side of a connection.
    public interface Output {
        /// Returns 0 once the connection is closed.
        long unreadBytes();

        /// Returns a running total that shows progress within one large message.
        default long sentBytes() {
            return 0;
        }

        /// See [ResponseScheduler.Client#blocksOthers].
        default boolean blocksOthers() {
            return false;
        }

        void runInASecond(Runnable task);

        /// Closes the connection and drops its output.
        void abort();

        String client();
    }

    private final MemoryPool budget;
    private final Output output;
    private long countedBytes;
    private long sentAtLastProgress;
    private int stalledSeconds;
    private boolean isTimerSet;

    public UnreadOutputAccount(MemoryPool budget, Output output) {
        this.budget = budget;
        this.output = output;
    }

    /// Counts the output that a flush has left.
    public void onFlushed() {
        long bytes = output.unreadBytes();
        if (bytes <= countedBytes) {
            onDrained();
            return;
        }
        budget.add(bytes - countedBytes);
        countedBytes = bytes;
        abortIfOthersHold(bytes > SMALL_BYTES ? budget.limitBytes() : budget.limitBytes() * 3 / 2);
        setTimer();
    }

    /// Stops counting output that was sent or dropped. Without this call, that takes up to a second.
    public void onDrained() {
        long freed = countedBytes == 0 ? 0 : countedBytes - output.unreadBytes();
        if (freed > 0) {
            budget.release(freed);
            countedBytes -= freed;
            stalledSeconds = 0;
        }
    }

    public long countedBytes() {
        return countedBytes;
    }

    private void setTimer() {
        if (countedBytes > 0 && !isTimerSet) {
            isTimerSet = true;
            output.runInASecond(this::onTimer);
        }
    }

    private void onTimer() {
        isTimerSet = false;
        onDrained();
        if (output.sentBytes() - sentAtLastProgress >= SMALL_BYTES) {
            sentAtLastProgress = output.sentBytes();
            stalledSeconds = 0;
        }
        if (countedBytes > 0) {
            stalledSeconds++;
        }
        if (stalledSeconds >= ResponseScheduler.STALL_SECONDS && output.blocksOthers()) {
            abort("wait for that memory");
        } else if (stalledSeconds >= STALL_SECONDS) {
            abortIfOthersHold(budget.limitBytes() / 2);
        }
        setTimer();
    }

    private void abortIfOthersHold(long limit) {
        if (budget.usedBytes() - countedBytes > limit) {
            abort("more than " + limit);
        }
    }

    private void abort(String stateOfOthers) {
        long count = CLOSED_CONNECTIONS.incrementAndGet();
        if (Long.bitCount(count) == 1) {
            LOG.warn(
                    "Closed connection from {} ({} so far): it has {} bytes of unread output, and other clients {}",
                    output.client(),
                    count,
                    countedBytes,
                    stateOfOthers);
        }
        output.abort();
        onDrained();
    }
}
