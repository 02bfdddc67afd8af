package io.mainstay.kernel.group;

import io.mainstay.kernel.group.sealing.SegmentMaintenance;
import io.mainstay.kernel.group.sealing.SegmentPolicy;
import io.mainstay.kernel.group.sealing.SegmentStats;
import io.mainstay.kernel.group.snapshot.SnapshotServer;
import io.mainstay.platform.sim.SimDisk;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// The sealed segments of a simulated node: their settings, counts and corruption.
final class SimSegments {
    private final SimDisk disk;
    private final KernelSimulation simulation;
    private final Map<String, byte[]> corrupted = new TreeMap<>();
    private SegmentStats counted;

    SimSegments(SimDisk disk, KernelSimulation simulation) {
        this.disk = disk;
        this.simulation = simulation;
    }

    static SegmentPolicy policy(RaftGroupsConfig config) {
        long log = config.snapshotLogBytes();
        return new SegmentPolicy(log / 2, log / 2, log, Duration.ofMillis(200), 0);
    }

    /// Whether a reader waits for the response. A background repair requests a whole block's range.
    static boolean isBlockingRepair(ByteBuffer request) {
        int maxBytesAt = request.limit() - Integer.BYTES;
        return request.get(request.position()) == SnapshotServer.REPAIR
                && request.getLong(maxBytesAt - Long.BYTES) != request.getInt(maxBytesAt);
    }

    void onStarted(SegmentMaintenance segments) {
        segments.configureScrub(1 << 20, Duration.ofMillis(300));
        counted = segments.stats();
    }

    void count(SegmentStats stats) {
        SimChecker.require(
                simulation.mix.bitRotMs > 0 || stats.corrupt().isEmpty(), "%s", stats.corrupt());
        simulation.checker.counts.sealedBytes += stats.sealedBytes() - counted.sealedBytes();
        simulation.checker.counts.segmentRepairs += stats.repairs() - counted.repairs();
        counted = stats;
        simulation.checker.counts.linkedSegments +=
                disk.list("segments/1").stream().filter(name -> name.endsWith(".index")).count();
    }

    /// Changes a byte of a data group's segment, or empties the file.
    void corruptOne(RandomGenerator random) {
        String directory = "segments/" + (1 + random.nextInt(KernelSimulation.DATA_GROUPS));
        List<String> names =
                disk.list(directory).stream()
                        .map(name -> directory + "/" + name)
                        .filter(name -> isOwnFile(name) && !corrupted.containsKey(name))
                        .toList();
        if (!names.isEmpty()) {
            String name = names.get(random.nextInt(names.size()));
            byte[] bytes = content(name);
            switch (random.nextInt(3)) {
                case 0 -> bytes = new byte[0];
                case 1 -> bytes[bytes.length - 1 - random.nextInt(28)]++;
                default -> bytes[random.nextInt(bytes.length)]++;
            }
            disk.replace(name, bytes);
            corrupted.put(name, bytes);
        }
    }

    /// Excludes a linked file, which may still be a part of the journal and has bytes that nothing reads.
    private boolean isOwnFile(String name) {
        return name.endsWith(".index")
                || (name.endsWith(".sealed") && !disk.exists(name.replace(".sealed", ".index")));
    }

    boolean hasCorruption() {
        return corrupted.entrySet().stream()
                .anyMatch(
                        each ->
                                disk.exists(each.getKey())
                                        && Arrays.equals(content(each.getKey()), each.getValue()));
    }

    private byte[] content(String name) {
        try {
            return disk.content(name);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
