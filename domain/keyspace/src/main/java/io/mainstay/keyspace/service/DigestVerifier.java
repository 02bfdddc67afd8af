package io.mainstay.keyspace.service;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.FrozenStateAccount;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.Checkpoint;
import io.mainstay.keyspace.command.KeyspaceCommand.DigestReport;
import io.mainstay.keyspace.command.KeyspaceCommand.RequestSnapshot;
import io.mainstay.keyspace.state.AppliedEffects;
import io.mainstay.keyspace.state.KeyspaceState;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/// Compares this replica with the others, and repairs it if it has diverged. Thread-safe.
///
/// ```
/// Checkpoint → a DigestReport of each replica → the majority of the voters is right
/// diverged:  reject clients → resign → install the leader's snapshot → pass a full Checkpoint
/// ```
final class DigestVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(DigestVerifier.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// Spaces the full checks of a large state: one more second for each 2 MB.
    private static final long FULL_INTERVAL_NANOS_PER_BYTE = 500;

    private static final long ALARM_NANOS = TimeUnit.DAYS.toNanos(1);

    /// A replica that catches up ignores older checkpoints.
    private static final long MAX_CHECKPOINT_AGE_MS = 120_000;

    private static final int MAX_ROUNDS = 64;

    private static final class Round {
        final Checkpoint checkpoint;
        final long offset;
        final Map<Integer, Long> reports = new TreeMap<>();
        @Nullable Long ownDigest;

        Round(Checkpoint checkpoint, long offset) {
            this.checkpoint = checkpoint;
            this.offset = offset;
        }
    }

    private final KeyspaceReplica replica;
    private final RaftGroup group;
    private final KeyspaceHost host;
    private final Clock clock;
    private final LinkedHashMap<Long, Round> rounds = new LinkedHashMap<>();
    private long checkedSequence;
    private long fullyCheckedSequence;
    private long nextCheckAt;
    private long nextFullCheckAt;
    private boolean isHashing;

    /// Whether the state has passed a full check since it was loaded.
    private boolean isVerified;

    private volatile boolean isDiverged;
    private long divergedOffset = -1;
    private long divergedAt;

    DigestVerifier(KeyspaceReplica replica, KeyspaceHost host) {
        this.replica = replica;
        this.group = replica.group;
        this.host = host;
        this.clock = host.platform().clock();
        this.nextCheckAt = clock.nanoTime();
        this.nextFullCheckAt = nextCheckAt;
    }

    boolean isDiverged() {
        return isDiverged;
    }

    /// Describes a divergence of the last day.
    synchronized List<String> findings() {
        return isDiverged || (divergedOffset >= 0 && clock.nanoTime() - divergedAt < ALARM_NANOS)
                ? List.of(
                        "at offset %d, %s"
                                .formatted(
                                        divergedOffset, isDiverged ? "being repaired" : "repaired"))
                : List.of();
    }

    /// Called once a second.
    synchronized void tick() {
        if (group.isSkippingLog()) {
            submit(new RequestSnapshot());
            return;
        }
        long now = clock.nanoTime();
        if (now - nextCheckAt < 0 || group.isReadableNow() || !group.hasLiveLeader()) {
            return;
        }
        long sequence = replica.view().sequence();
        boolean isFull =
                now - nextFullCheckAt >= 0
                        && (!isVerified || (isLeader() && sequence != fullyCheckedSequence));
        if (isFull || (isLeader() && sequence != checkedSequence)) {
            nextCheckAt = now + INTERVAL_NANOS;
            submit(
                    new Checkpoint(
                            host.platform().random().nextLong(), isFull, group.status().leader()));
        }
    }

    private boolean isLeader() {
        return group.status().role() == RaftGroup.Role.LEADER;
    }

    /// Bypasses batching: a replica that skips the log never sees its proposals complete.
    private void submit(KeyspaceCommand command) {
        Proposal proposal = new Proposal(Durability.QUORUM_FSYNC, _ -> {});
        proposal.add(
                MachineId.KEYSPACE, KeyspaceCommand.LEVEL, KeyspaceCommand.CODEC.encode(command));
        group.submit(proposal, true);
    }

    synchronized void onApplied(AppliedEffects effects) {
        if (effects.hasSkippedEntries()) {
            rounds.clear();
            isVerified = false;
            nextCheckAt = clock.nanoTime();
            nextFullCheckAt = nextCheckAt;
        }
        for (var step : effects.verifications()) {
            switch (step.command()) {
                case Checkpoint checkpoint -> {
                    if (group.timeMs() - step.timeMs() < MAX_CHECKPOINT_AGE_MS) {
                        begin(new Round(checkpoint, step.offset()), step);
                    }
                }
                case DigestReport report -> {
                    Round round = rounds.get(report.checkpoint());
                    if (round != null) {
                        round.reports.put(report.node(), report.digest());
                        judge(round);
                    }
                }
                case RequestSnapshot _ -> {
                    if (isLeader() && !isDiverged) {
                        group.requestSnapshot();
                    }
                }
            }
        }
    }

    private void begin(Round round, AppliedEffects.VerificationStep step) {
        rounds.put(round.checkpoint.id(), round);
        if (rounds.size() > MAX_ROUNDS) {
            rounds.pollFirstEntry();
        }
        checkedSequence = step.sequence();
        KeyspaceState state = step.state();
        if (state == null) {
            report(round, step.digest());
        } else if (!isHashing) {
            isHashing = true;
            fullyCheckedSequence = state.sequence();
            nextFullCheckAt =
                    clock.nanoTime() + state.keyspace().usedBytes() * FULL_INTERVAL_NANOS_PER_BYTE;
            long storedBytes = state.keyspace().usedBytes();
            long allocatedBefore = replica.machine.allocatedBytes();
            FrozenStateAccount replaced =
                    new FrozenStateAccount(
                            group.memory(),
                            () ->
                                    Math.min(
                                            storedBytes,
                                            replica.machine.allocatedBytes() - allocatedBefore));
            host.runInBackground(() -> hash(round, state, replaced));
        }
    }

    private void hash(Round round, KeyspaceState state, FrozenStateAccount replaced) {
        try (replaced) {
            report(round, state.fullDigest(replaced::update));
        } catch (FrozenStateAccount.ExceededException e) {
            LOG.info(
                    "Raft group {}: skipping a full replica check: {}",
                    group.name(),
                    e.getMessage());
        } finally {
            synchronized (this) {
                isHashing = false;
            }
        }
    }

    private synchronized void report(Round round, long digest) {
        round.ownDigest = digest;
        submit(new DigestReport(round.checkpoint.id(), host.rpc().transport().self(), digest));
    }

    private void judge(Round round) {
        Long expected = expectedDigest(round);
        if (expected == null || round.ownDigest == null || round.offset <= divergedOffset) {
            return;
        }
        rounds.remove(round.checkpoint.id());
        if (!expected.equals(round.ownDigest)) {
            onDiverged(round.offset);
        } else if (round.checkpoint.isFull()) {
            if (isDiverged) {
                LOG.warn(
                        "Raft group {}: this replica is repaired and serves clients again",
                        group.name());
            }
            isVerified = true;
            isDiverged = false;
        }
    }

    private @Nullable Long expectedDigest(Round round) {
        List<Integer> voters = group.status().voters();
        List<Long> digests =
                voters.stream().map(round.reports::get).filter(Objects::nonNull).toList();
        for (Long digest : digests) {
            if (2 * Collections.frequency(digests, digest) > voters.size()) {
                return digest;
            }
        }
        return digests.size() == voters.size()
                ? round.reports.get(round.checkpoint.tieBreaker())
                : null;
    }

    private void onDiverged(long offset) {
        LOG.error(
                "Raft group {}: this replica differs from the others at offset {}. It rejects Redis commands until the leader's snapshot has replaced it",
                group.name(),
                offset);
        isDiverged = true;
        isVerified = false;
        divergedOffset = offset;
        divergedAt = clock.nanoTime();
        nextFullCheckAt = divergedAt;
        // Falling behind also keeps the leader balancer from returning the leadership.
        group.skipLog();
        if (isLeader()) {
            host.resign(group.id());
        }
    }
}
