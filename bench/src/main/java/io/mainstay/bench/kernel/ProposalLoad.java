package io.mainstay.bench.kernel;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;

import org.HdrHistogram.Histogram;

import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/// Proposes single commands for a fixed time and keeps a given number of them in flight.
final class ProposalLoad {

    private ProposalLoad() {}

    /// @param groupOf maps a command's sequence number to its raft group
    /// @param latency receives each command's latency from proposal to outcome, in nanoseconds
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
                                    // All outcomes arrive on the single apply thread.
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
            throw new IllegalStateException(
                    failed + " commands were not applied, so the measurement is invalid");
        }
        return new ThroughputResult(
                proposed, payloadBytes, seconds, ThroughputResult.processCpuSeconds() - cpuBefore);
    }
}
