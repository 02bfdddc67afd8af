package io.mainstay.bench.kernel;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;

import org.HdrHistogram.Histogram;

import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/// Proposes one command a time, as many under way as were asked for, for a while.
final class ProposalLoad {

    private ProposalLoad() {}

    /// @param groupOf which raft group takes the command of that number
    /// @param latency gets the nanoseconds from proposal to answer of each
    static ThroughputResult run(
            LongFunction<RaftGroup> groupOf,
            int payloadBytes,
            int inFlight,
            long nanos,
            Histogram latency)
            throws InterruptedException {
        ByteBuffer payload = ByteBuffer.allocate(payloadBytes);
        Semaphore window = new Semaphore(inFlight);
        AtomicLong failed = new AtomicLong();
        double cpuBefore = ThroughputResult.processCpuSeconds();
        long start = System.nanoTime();
        long proposed = 0;
        while (System.nanoTime() - start < nanos) {
            window.acquire();
            int permits = 1 + window.drainPermits();
            for (int i = 0; i < permits; i++) {
                long proposedAtNanos = System.nanoTime();
                Proposal proposal =
                        new Proposal(
                                Durability.QUORUM_FSYNC,
                                outcome -> {
                                    if (!(outcome instanceof ProposalOutcome.Applied)) {
                                        failed.incrementAndGet();
                                    }
                                    // All answers come on the one apply thread.
                                    latency.recordValue(System.nanoTime() - proposedAtNanos);
                                    window.release();
                                });
                proposal.add(MachineId.PROBE, 1, payload.duplicate());
                groupOf.apply(proposed++).propose(proposal);
            }
        }
        window.acquire(inFlight);
        double seconds = (System.nanoTime() - start) / 1e9;
        if (failed.get() > 0) {
            throw new IllegalStateException(failed + " commands were not applied, so the measurement is invalid");
        }
        return new ThroughputResult(proposed, payloadBytes, seconds, ThroughputResult.processCpuSeconds() - cpuBefore);
    }
}
