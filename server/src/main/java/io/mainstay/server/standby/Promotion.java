package io.mainstay.server.standby;

import io.mainstay.kernel.archive.ArchivePoint;
import io.mainstay.kernel.archive.LogArchive;
import io.mainstay.kernel.archive.PointId;
import io.mainstay.kernel.archive.PointName;
import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.platform.Disk;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.server.archive.ArchiveStore;
import io.mainstay.server.archive.PromotionMarkers;
import io.mainstay.server.config.DataDirectoryValidator;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.node.PartVerifier;
import io.mainstay.server.node.RestoreVerifier;
import io.mainstay.server.objectstore.ArchiveSettings;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Makes a standby the first node, or a part, of a new cluster. After a crash at any step, running it
/// again continues.
///
/// ```
/// catch up   so that a damaged archive fails before the old cluster is affected
/// request    the old cluster stops its writes, and archives a final cut if it runs
/// decide     the marker `done` names the restore point; the old cluster exits
/// convert    the replicas become a new cluster
/// verify     a trial start, which also applies the effects of a restore
/// ```
/// The parts after the first wait for its decision instead of the second and third step.
public final class Promotion {

    /// The silence after which the old cluster counts as down. It polls for the request more often.
    private static final Duration SILENCE = Duration.ofSeconds(10);

    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private static final String EFFECTS =
            """
            These numbers may go back: offsets of topics and streams, Redis counters and lock tokens, counters, znode versions, numbers of sequential znodes, and revisions of services and routes.
            Fencing tokens, zxids, generated ids, Kafka leader epochs and the revisions of keys and documents increase.
            Sessions expire, and transactional producers are fenced. Undecided transactions and due one-time jobs are parked: see 'mainstay status'.""";

    /// What a promotion requires of the old cluster.
    public enum Mode {
        /// Its final cut if it responds, else its newest restore point.
        FAILOVER,
        /// Its final cut.
        PLANNED,
        /// Nothing: the archive is neither read nor written.
        OFFLINE
    }

    /// @param isConfirmed whether the old cluster acknowledged nothing after the point
    /// @param evictedSegments the objects of tiered storage that the new cluster needs
    /// @param hasFollower whether a process waits to start the node
    public record Result(
            ArchivePoint point,
            boolean isConfirmed,
            ArchiveShare share,
            List<RemoteSegment> evictedSegments,
            boolean hasFollower) {

        public boolean isLossless() {
            return isConfirmed && point.cut().warning().isEmpty();
        }

        /// Tells the operator what was lost, and which numbers go back.
        public String describeEffects() {
            return describeLoss() + System.lineSeparator() + EFFECTS;
        }

        private String describeLoss() {
            if (isLossless()) {
                return "The old cluster has stopped, and no acknowledged write is lost.";
            }
            return isConfirmed
                    ? "The old cluster has stopped, but some of its raft groups were unavailable."
                    : "Later writes are lost. The old cluster has not confirmed that it has stopped: keep clients away from it.";
        }
    }

    private final NodeConfig config;
    private final Consumer<String> progress;

    /// @param progress receives a line before each step
    public Promotion(NodeConfig config, Consumer<String> progress) {
        this.config = config;
        this.progress = progress;
    }

    /// @throws IOException with a user-facing message
    public Result promote(Mode mode) throws IOException {
        Disk disk = requireStandby(config);
        StandbyLocks locks = new StandbyLocks(disk);
        try (Closeable _ = locks.acquire(StandbyLocks.PROMOTE, "Another 'mainstay promote'")) {
            StandbyState state;
            try (Closeable _ = locks.awaitDirectory()) {
                state = readState(config, disk);
                if (!state.isPromoted()) {
                    state = mode == Mode.OFFLINE ? state.promoted(false) : takeOver(state, mode);
                    pointOf(state);
                    state.write(disk);
                }
                if (disk.exists(StandbyState.FILE)) {
                    progress.accept("Converting the replicas");
                    ArchiveRestorer.finish(config, state.share(), pointOf(state));
                    disk.rename(StandbyState.FILE, StandbyState.CONVERTED_FILE);
                    disk.syncDirectory(DataDirectoryValidator.STANDBY);
                }
            }
            progress.accept("Verifying with a trial start");
            List<RemoteSegment> evicted =
                    state.share().isWhole()
                            ? RestoreVerifier.verify(config).evictedSegments()
                            : PartVerifier.verify(config);
            disk.delete(StandbyState.CONVERTED_FILE);
            disk.syncDirectory(DataDirectoryValidator.STANDBY);
            return new Result(
                    pointOf(state),
                    state.isConfirmed(),
                    state.share(),
                    evicted,
                    locks.isHeld(StandbyLocks.FOLLOW));
        }
    }

    static Disk requireStandby(NodeConfig config) throws IOException {
        if (!StandbyFollower.isStandby(config.dataDir())) {
            throw notStandby(config);
        }
        return RealPlatform.at(config.dataDir()).disk();
    }

    private static IOException notStandby(NodeConfig config) {
        return new IOException(
                "%s is no standby: it has been promoted already, or 'mainstay restore --follow' has not completed its first restore"
                        .formatted(config.dataDir()));
    }

    static StandbyState readState(NodeConfig config, Disk disk) throws IOException {
        if (StandbyState.read(disk) instanceof StandbyState state) {
            return state;
        }
        throw notStandby(config);
    }

    static ArchivePoint pointOf(StandbyState state) throws IOException {
        if (state.point() instanceof ArchivePoint point) {
            return point;
        }
        throw new IOException(
                "The standby is restoring a new base backup, and needs the archive to complete it");
    }

    private StandbyState takeOver(StandbyState state, Mode mode) throws IOException {
        try (ArchiveStore store = ArchiveStore.open(config.values())) {
            LogArchive archive = store.select(state.cluster());
            PromotionMarkers markers = new PromotionMarkers(archive);
            try (Standby standby = new Standby(config, archive, state)) {
                progress.accept("Catching up with the archive");
                standby.catchUp(() -> false);
                if (state.share().isFirst() && markers.outcome() == null) {
                    decide(standby, markers, mode);
                }
                PromotionMarkers.Outcome outcome = awaitOutcome(markers, state);
                PointId decided = outcome.point();
                standby.advance(upTo(standby.newPoints(), decided), () -> false);
                if (!pointOf(standby.state()).id().equals(decided)) {
                    throw new IOException(
                            "The archive lacks restore point %s, at which the promotion was decided"
                                    .formatted(decided));
                }
                return standby.state().promoted(outcome.isConfirmed());
            }
        }
    }

    private static List<PointName> upTo(List<PointName> names, PointId last) {
        return names.stream().takeWhile(name -> !name.id().isAfter(last)).toList();
    }

    private void decide(Standby standby, PromotionMarkers markers, Mode mode) throws IOException {
        StandbyState state = standby.state();
        requireOwn(markers, state);
        if (markers.requester() == null && mode == Mode.PLANNED) {
            requireRunning(standby);
        }
        markers.request(state.id());
        progress.accept("Waiting for the final cut of cluster " + state.cluster());
        boolean isConfirmed = awaitFinalCut(standby, mode);
        ArchivePoint point = pointOf(standby.state());
        if (mode == Mode.PLANNED && (!isConfirmed || !point.cut().warning().isEmpty())) {
            throw new IOException(
                    "Cluster %s has archived no complete final cut, and stops serving when it sees the request. Run this command again to wait longer, or without --planned to accept the loss"
                            .formatted(state.cluster()));
        }
        requireOwn(markers, state);
        markers.complete(
                new PromotionMarkers.Outcome(
                        state.id(), state.share().count(), point.id(), isConfirmed));
    }

    /// Keeps a planned switch from stopping a cluster that cannot archive its final cut.
    private void requireRunning(Standby standby) throws IOException {
        PointId before = pointOf(standby.state()).id();
        long deadline = System.nanoTime() + SILENCE.toNanos() + 2 * intervalNanos();
        while (pointOf(standby.state()).id().equals(before)) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(
                        "Cluster %s writes no restore points, so a planned switch is not possible; see 'mainstay status' there. Nothing was changed"
                                .formatted(standby.state().cluster()));
            }
            StandbyLocks.sleep(POLL_INTERVAL);
            standby.catchUp(() -> false);
        }
        String warning = pointOf(standby.state()).cut().warning();
        if (!warning.isEmpty()) {
            throw new IOException(warning + ". A planned switch needs them; nothing was changed");
        }
    }

    private long intervalNanos() {
        return Duration.ofMillis(config.values().number(ArchiveSettings.INTERVAL)).toNanos();
    }

    private static void requireOwn(PromotionMarkers markers, StandbyState state)
            throws IOException {
        if (markers.requester() instanceof Long requester && requester != state.id()) {
            throw promotedElsewhere(markers);
        }
    }

    private static IOException promotedElsewhere(PromotionMarkers markers) {
        return new IOException(
                "Another standby was promoted in place of cluster %s. Only if that one will never serve, delete %s in the archive and run this command again"
                        .formatted(markers.archive().cluster(), markers.prefix()));
    }

    /// Returns whether the standby has reached one. Only a cut that appears during the wait counts:
    /// after an earlier one, the promotion may have been abandoned. A stopped cluster repeats it.
    private boolean awaitFinalCut(Standby standby, Mode mode) throws IOException {
        standby.advance(standby.newPoints(), () -> false);
        PointId before = pointOf(standby.state()).id();
        long startedAt = System.nanoTime();
        long heardAt = startedAt;
        PointId newest = PointId.NONE;
        while (true) {
            List<PointName> names = standby.newPoints();
            standby.advance(names, () -> false);
            long now = System.nanoTime();
            if (!names.isEmpty() && names.getLast().id().isAfter(newest)) {
                newest = names.getLast().id();
                heardAt = now;
            }
            ArchivePoint point = pointOf(standby.state());
            boolean isFinal = point.cut().isFinal() && point.id().isAfter(before);
            if ((isFinal && (mode == Mode.FAILOVER || point.cut().warning().isEmpty()))
                    || now - startedAt > MAX_WAIT.toNanos()
                    || (mode == Mode.FAILOVER && now - heardAt > SILENCE.toNanos())) {
                return isFinal;
            }
            StandbyLocks.sleep(POLL_INTERVAL);
        }
    }

    private PromotionMarkers.Outcome awaitOutcome(PromotionMarkers markers, StandbyState state)
            throws IOException {
        long deadline = System.nanoTime() + MAX_WAIT.toNanos();
        PromotionMarkers.Outcome outcome = markers.outcome();
        if (outcome == null) {
            progress.accept("Waiting for the promotion of part 1");
        }
        for (; outcome == null; outcome = markers.outcome()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(
                        "Part 1 of this standby has not been promoted: run 'mainstay promote' there first");
            }
            StandbyLocks.sleep(POLL_INTERVAL);
        }
        if (outcome.parts() != state.share().count()
                || (state.share().isFirst() && outcome.standby() != state.id())) {
            throw promotedElsewhere(markers);
        }
        return outcome;
    }
}
