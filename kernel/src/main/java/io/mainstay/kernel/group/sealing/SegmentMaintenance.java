package io.mainstay.kernel.group.sealing;

import io.mainstay.kernel.group.payload.JournalPayloadStore;
import io.mainstay.kernel.group.segment.SegmentStore;
import io.mainstay.kernel.group.segment.SegmentStores;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Schedules the background work on a node's sealed segments. Sealing, cleaning and scrubbing each
/// run one job at a time and independently, so that a slow repair never lets the journal grow.
/// Thread-safe.
public final class SegmentMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentMaintenance.class);
    private static final long MAX_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int POLLS_PER_CHECK = 10;
    private static final int GROWTH_DIVISOR = 256;

    private record Replica(SegmentSealer sealer, SegmentCleaner cleaner) {}

    private final JobSteps steps;
    private final SegmentStores stores;
    private final Supplier<List<SealingSource>> sources;
    private final SegmentScrubber scrubber;
    private final SegmentCompactor compactor;
    private final LinkPlanner links;
    private final List<Lane> lanes;
    private final Set<Integer> acceptedDamage = new ConcurrentSkipListSet<>();
    private final LongAdder sealedBytes = new LongAdder();
    private final LongAdder rewrittenBytes = new LongAdder();
    private final LongAdder repairs = new LongAdder();
    private volatile long pollAt;
    private volatile long polledEnd;

    /// The replicas that are in service. Replaced under this object's lock.
    private volatile Map<SealingSource, Replica> replicas = Map.of();

    /// Rotates the cleaning lane among the replicas. Confined to that lane.
    private int cleaningRound;

    /// @param sources returns the current source of each hosted group
    public SegmentMaintenance(
            SegmentPolicy policy,
            Platform platform,
            Journal journal,
            SegmentStores stores,
            Supplier<List<SealingSource>> sources) {
        this.steps = new JobSteps(platform, journal, policy);
        this.stores = stores;
        this.sources = sources;
        this.scrubber = new SegmentScrubber(steps, stores);
        this.compactor = new SegmentCompactor(steps, stores, this::cleaners);
        this.links = new LinkPlanner(steps, stores, compactor::minLinkedShare);
        this.lanes =
                List.of(
                        new Lane(this::startSealing),
                        new Lane(this::startCleaning),
                        new Lane(scrubber::startIfDue));
        this.pollAt = steps.now();
    }

    public SegmentStores stores() {
        return stores;
    }

    /// Turns the scrub on. Call before the raft groups start.
    ///
    /// @param bytesPerSecond 0 leaves it off
    /// @param interval the min time between the starts of two passes
    public void configureScrub(long bytesPerSecond, Duration interval) {
        scrubber.configure(bytesPerSecond, interval);
    }

    /// See [ConversionGuard]. Call before the raft groups start.
    public void requireRoomToConvert() throws IOException {
        new ConversionGuard(steps, stores).check(sources.get());
    }

    /// Starts the jobs that are due. Never blocks. Call at least once a second.
    public void tick() {
        steps.pollSync();
        long now = steps.now();
        // Sealing is urgent only while the journal grows.
        long end = steps.journal.end();
        boolean hasGrown = end - polledEnd > steps.policy.tailBytes() / GROWTH_DIVISOR;
        if (now - pollAt
                >= (hasGrown ? 0 : steps.policy.checkInterval().toNanos() / POLLS_PER_CHECK)) {
            polledEnd = end;
            pollAt =
                    now
                            + Math.min(
                                    MAX_POLL_NANOS,
                                    steps.policy.checkInterval().toNanos() / POLLS_PER_CHECK);
            refreshReplicas();
            lanes.forEach(Lane::poll);
        }
    }

    private synchronized void refreshReplicas() {
        Map<SealingSource, Replica> current = new LinkedHashMap<>();
        for (SealingSource source : sources.get()) {
            if (!source.owner().isFenced() && !source.owner().isStopping()) {
                current.put(
                        source,
                        Objects.requireNonNullElseGet(
                                replicas.get(source), () -> newReplica(source)));
            }
        }
        replicas = current;
    }

    private Replica newReplica(SealingSource source) {
        return new Replica(
                new SegmentSealer(steps, source, links, sealedBytes),
                new SegmentCleaner(steps, source, stores.links(), rewrittenBytes, repairs));
    }

    private @Nullable CompletableFuture<?> startSealing() {
        return replicas.values().stream()
                .map(Replica::sealer)
                .filter(sealer -> sealer.isNeeded() && sealer.backoff.isDue())
                .min(Comparator.comparingLong(SegmentSealer::oldestPosition))
                .map(SegmentSealer::seal)
                .orElse(null);
    }

    private @Nullable CompletableFuture<?> startCleaning() {
        List<SegmentCleaner> cleaners = cleaners().toList();
        for (int i = 0; i <= cleaners.size(); i++) {
            cleaningRound = (cleaningRound + 1) % (cleaners.size() + 1);
            CompletableFuture<?> job =
                    cleaningRound < cleaners.size()
                            ? cleaners.get(cleaningRound).startIfDue()
                            : compactor.startIfDue();
            if (job != null) {
                return job;
            }
        }
        return null;
    }

    private Stream<SegmentCleaner> cleaners() {
        return replicas.values().stream().map(Replica::cleaner);
    }

    /// Whether a replica is still sealing its own payloads, which it then need not fetch.
    public boolean isSealing(JournalPayloadStore payloads) {
        return payloads.hasSealablePayloads()
                && replicas.entrySet().stream()
                        .noneMatch(
                                each ->
                                        each.getKey().payloads() == payloads
                                                && !each.getValue().sealer.backoff.isDue());
    }

    public SegmentTransfer.Receiver newReceiver(SegmentStore store) {
        return new SegmentTransfer.Receiver(store, steps.policy, steps.journal::checkFreeSpace);
    }

    /// Describes the groups that this node cannot copy to another replica; see [TransferDamage].
    public List<String> blockedTransfers() {
        List<String> errors = new ArrayList<>();
        for (SealingSource source : replicas.keySet()) {
            if (source.payloads().segments().transferDamage().error(steps.now())
                    instanceof String error) {
                errors.add("Raft group %d: %s".formatted(source.owner().id(), error));
            }
        }
        return errors;
    }

    /// See [TransferDamage#accept]. Returns false if this node has no replica of the group.
    public boolean acceptDamage(int group) {
        acceptedDamage.add(group);
        List<SealingSource> found =
                sources.get().stream().filter(source -> source.owner().id() == group).toList();
        found.forEach(source -> source.payloads().segments().transferDamage().accept());
        return !found.isEmpty();
    }

    /// Returns the groups, on any node, whose damage was accepted while this process ran.
    public List<Integer> acceptedDamage() {
        return List.copyOf(acceptedDamage);
    }

    /// Returns the size of all sealed segments.
    public long bytes() {
        return compactor.bytes();
    }

    public SegmentStats stats() {
        return new SegmentStats(
                stores.all().stream().mapToInt(store -> store.segments().size()).sum(),
                bytes(),
                compactor.garbageBytes(),
                sealedBytes.sum(),
                rewrittenBytes.sum(),
                scrubber.scrubbedBytes(),
                repairs.sum(),
                stores.all().stream()
                        .flatMap(store -> store.corruptSegments().values().stream())
                        .toList(),
                sealingErrors().toList(),
                cleaningErrors().toList());
    }

    private Stream<String> cleaningErrors() {
        return Stream.concat(
                cleaners().flatMap(cleaner -> Stream.ofNullable(cleaner.checkError())),
                compactor.errors());
    }

    private Stream<String> sealingErrors() {
        return replicas.values().stream()
                .map(Replica::sealer)
                .filter(SegmentSealer::isNeeded)
                .flatMap(sealer -> Stream.ofNullable(sealer.backoff.persistentError()));
    }

    private interface JobSource {
        @Nullable CompletableFuture<?> startIfDue();
    }

    /// Runs one job after another. Each sees the writes of the previous one.
    private final class Lane {
        private final JobSource jobs;
        private final AtomicBoolean busy = new AtomicBoolean();

        Lane(JobSource jobs) {
            this.jobs = jobs;
        }

        void poll() {
            if (stores.isPinned() || !busy.compareAndSet(false, true)) {
                return;
            }
            CompletableFuture<?> job = null;
            try {
                job = jobs.startIfDue();
            } catch (RuntimeException | OutOfMemoryError e) {
                LOG.warn("Cannot start a job on sealed segments; retrying", e);
            }
            if (job == null) {
                busy.set(false);
                return;
            }
            job.whenComplete(
                    (_, failure) -> {
                        busy.set(false);
                        if (failure == null) {
                            poll();
                        }
                    });
        }
    }
}
