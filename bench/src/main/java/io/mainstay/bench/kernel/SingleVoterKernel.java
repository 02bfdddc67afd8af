package io.mainstay.bench.kernel;

import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.JournalConfig;
import io.mainstay.kernel.journal.SegmentedJournal;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The raft groups of a single voter on a real disk, as a node runs them, without protocol heads.
final class SingleVoterKernel implements AutoCloseable {

    private static final int DATA_GROUPS = 8;

    private final SegmentedJournal journal;
    private final RaftGroups groups;

    /// @param snapshotLogBytes see [RaftGroupsConfig]
    SingleVoterKernel(Path directory, long snapshotLogBytes)
            throws IOException, InterruptedException {
        Platform platform = RealPlatform.at(directory);
        journal = SegmentedJournal.open(JournalConfig.DEFAULT, platform);
        RaftGroupsConfig config =
                new RaftGroupsConfig(
                        1, DATA_GROUPS, snapshotLogBytes, Duration.ofHours(1), 64L << 20);
        groups = RaftGroups.open(config, platform, journal, id -> List.of(new CountingMachine()));
        groups.start();
        if (!groups.awaitReady(Duration.ofMinutes(5))) {
            throw new IOException("Raft groups were not ready within five minutes");
        }
    }

    /// Proposes single commands round-robin to the first `groupCount` data groups, with `inFlight`
    /// pending in total.
    ///
    /// @param latency receives each command's latency from proposal to outcome, in nanoseconds
    ThroughputResult run(
            int payloadBytes, int inFlight, int groupCount, long nanos, Histogram latency)
            throws InterruptedException {
        return ProposalLoad.run(
                number -> groups.group(1 + (int) (number % groupCount)),
                payloadBytes,
                inFlight,
                nanos,
                latency);
    }

    /// Returns the CPU usage of this process while it is idle for `nanos`, in cores.
    static double idleCores(long nanos) throws InterruptedException {
        double before = ThroughputResult.processCpuSeconds();
        long start = System.nanoTime();
        Thread.sleep(Duration.ofNanos(nanos));
        return (ThroughputResult.processCpuSeconds() - before)
                / ((System.nanoTime() - start) / 1e9);
    }

    long journalBytes() {
        return journal.end();
    }

    @Override
    public void close() throws IOException {
        groups.close();
        journal.close();
    }
}
