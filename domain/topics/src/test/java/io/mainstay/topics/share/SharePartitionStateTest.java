package io.mainstay.topics.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.ShareGroupDelivery.AckBatch;
import io.mainstay.topics.api.ShareGroupDelivery.AckType;
import io.mainstay.topics.api.ShareGroupDelivery.AcquiredRange;
import io.mainstay.topics.api.ShareGroupPartition;
import io.mainstay.topics.api.ShareProgress;
import io.mainstay.topics.command.ShareCommand;
import io.mainstay.topics.command.ShareCommand.Kind;
import io.mainstay.topics.state.SharesMachine;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

class SharePartitionStateTest {

    private static final String ANN = "ann";
    private static final String BOB = "bob";
    private static final int LOCK_MS = 30_000;

    private final SharePartitionState records =
            new SharePartitionState(new ShareProgress(1, 10, List.of()));

    private boolean acknowledge(String member, long first, long last, AckType... each) {
        return records.acknowledge(member, List.of(new AckBatch(first, last, List.of(each))), 0);
    }

    private List<AcquiredRange> acquire(String member, long from, long to, int max, long nowMs) {
        return records.acquire(member, from, to, List.of(), max, nowMs);
    }

    @Test
    void abortedRecordsAreNeverDelivered() {
        List<AbortedRange> first =
                List.of(new AbortedRange(10, 9_999), new AbortedRange(10_002, 10_003));

        assertThat(records.acquire(ANN, 10, 10_005, first, 100, 0))
                .containsExactly(
                        new AcquiredRange(10_000, 10_001, 1), new AcquiredRange(10_004, 10_004, 1));
        assertThat(acknowledge(ANN, 10_000, 10_001, AckType.ACCEPT)).isTrue();
        assertThat(records.progress().start()).isEqualTo(10_004);
        assertThat(acknowledge(ANN, 10_004, 10_004, AckType.RELEASE)).isTrue();
        assertThat(records.nextFetchOffset(0)).isEqualTo(10_004);
    }

    @Test
    void recordIsAcquiredByOneMemberUntilAcknowledged() {
        assertThat(acquire(ANN, 10, 20, 4, 0)).containsExactly(new AcquiredRange(10, 13, 1));
        assertThat(acquire(BOB, 10, 20, 100, 0)).containsExactly(new AcquiredRange(14, 19, 1));
        assertThat(acquire(BOB, 10, 20, 100, 0)).isEmpty();

        assertThat(acknowledge(BOB, 13, 14, AckType.ACCEPT)).isFalse();
        assertThat(
                        acknowledge(
                                ANN,
                                10,
                                13,
                                AckType.ACCEPT,
                                AckType.RELEASE,
                                AckType.REJECT,
                                AckType.GAP))
                .isTrue();

        assertThat(records.nextFetchOffset(0)).isEqualTo(11);
        assertThat(acquire(BOB, 11, 20, 100, 0)).containsExactly(new AcquiredRange(11, 11, 2));
        assertThat(acknowledge(BOB, 11, 11, AckType.ACCEPT)).isTrue();
        assertThat(records.progress().start()).isEqualTo(14);
    }

    @Test
    void unackedRecordIsDeliveredAtMostFiveTimes() {
        long now = 0;
        for (int delivery = 1; delivery <= 5; delivery++) {
            assertThat(acquire(ANN, 10, 11, 1, now))
                    .containsExactly(new AcquiredRange(10, 10, delivery));
            assertThat(records.expire(now + LOCK_MS - 1)).isFalse();
            assertThat(
                            records.acknowledge(
                                    ANN,
                                    List.of(new AckBatch(10, 10, List.of(AckType.RENEW))),
                                    now + 1))
                    .isTrue();
            assertThat(records.expire(now + LOCK_MS)).isFalse();
            now += LOCK_MS + 1;
            assertThat(records.expire(now)).isTrue();
        }
        assertThat(records.nextFetchOffset(0)).isEqualTo(11);
        assertThat(records.progress()).isEqualTo(new ShareProgress(1, 11, List.of()));
    }

    @Test
    void undeliverableRecordStaysPendingUntilDeadLettered() {
        records.configure(LOCK_MS, 2, true);
        acquire(ANN, 10, 14, 4, 0);
        assertThat(
                        acknowledge(
                                ANN,
                                10,
                                13,
                                AckType.REJECT,
                                AckType.ACCEPT,
                                AckType.RELEASE,
                                AckType.ACCEPT))
                .isTrue();
        assertThat(acquire(BOB, 12, 14, 4, 0)).containsExactly(new AcquiredRange(12, 12, 2));
        assertThat(records.expire(LOCK_MS)).isTrue();

        DeadRecord rejected = new DeadRecord(10, 1, true);
        DeadRecord spent = new DeadRecord(12, 2, false);
        assertThat(records.deadRecords(100)).containsExactly(rejected, spent);
        assertThat(records.nextFetchOffset(0)).isEqualTo(14);

        // The next leader loads the dead records.
        SharesMachine table = new SharesMachine();
        ShareGroupPartition key = new ShareGroupPartition("g", 7);
        write(table, Kind.INITIALIZE, key, new ShareProgress(1, 10, List.of()));
        write(table, Kind.UPDATE, key, records.progress());
        SharePartitionState next = new SharePartitionState(table.progress(key));
        assertThat(next.deadRecords(1)).containsExactly(rejected);
        next.onDeadLettered(List.of(rejected));
        assertThat(next.progress().start()).isEqualTo(12);
        next.onDeadLettered(List.of(spent));
        assertThat(next.progress()).isEqualTo(new ShareProgress(1, 14, List.of()));
    }

    @Test
    void recordsRemovedByRetentionAreDropped() {
        acquire(ANN, 10, 20, 100, 0);

        assertThat(records.nextFetchOffset(15)).isEqualTo(20);
        assertThat(acknowledge(ANN, 10, 19, AckType.ACCEPT)).isTrue();
        assertThat(records.progress().start()).isEqualTo(20);
    }

    /// Members acquire, acknowledge, release and leave, and the leader changes. A new leader knows
    /// only the replicated state.
    @Test
    void noRecordIsLostOrRedeliveredAfterAcknowledgement() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            SharesMachine table = new SharesMachine();
            ShareGroupPartition key = new ShareGroupPartition("g", 7);
            write(table, Kind.INITIALIZE, key, new ShareProgress(1, 0, List.of()));
            SharePartitionState leader =
                    new SharePartitionState(new ShareProgress(1, 0, List.of()));
            Set<Long> done = new HashSet<>();
            Map<Long, String> taken = new HashMap<>();
            Map<Long, Integer> deliveries = new HashMap<>();
            for (int step = 0; step < 300 || leader.progress().start() < 50; step++) {
                assertThat(step).as("steps of seed %d", seed).isLessThan(100_000);
                String member = random.nextBoolean() ? ANN : BOB;
                switch (random.nextInt(8)) {
                    case 0 -> {
                        leader = new SharePartitionState(table.progress(key));
                        taken.clear();
                    }
                    case 1 -> {
                        leader.release(member);
                        taken.values().removeIf(member::equals);
                    }
                    case 2, 3, 4 -> {
                        long next = leader.nextFetchOffset(0);
                        if (next >= 0 && next < 50) {
                            for (AcquiredRange range :
                                    leader.acquire(
                                            member,
                                            next,
                                            50,
                                            List.of(),
                                            1 + random.nextInt(9),
                                            0)) {
                                for (long i = range.first(); i <= range.last(); i++) {
                                    assertThat(done).doesNotContain(i);
                                    assertThat(taken.put(i, member)).isNull();
                                    deliveries.merge(i, 1, Integer::sum);
                                }
                            }
                        }
                    }
                    default -> {
                        List<AckBatch> verdicts = new ArrayList<>();
                        for (Map.Entry<Long, String> one : taken.entrySet()) {
                            if (one.getValue().equals(member) && random.nextBoolean()) {
                                verdicts.add(
                                        new AckBatch(
                                                one.getKey(),
                                                one.getKey(),
                                                List.of(AckType.ACCEPT)));
                            }
                        }
                        assertThat(leader.acknowledge(member, verdicts, 0)).isTrue();
                        write(table, Kind.UPDATE, key, leader.progress());
                        verdicts.forEach(
                                one -> {
                                    done.add(one.first());
                                    taken.remove(one.first());
                                });
                    }
                }
            }
            // A record that was delivered five times without an acknowledgement is dropped.
            for (long i = 0; i < 50; i++) {
                assertThat(done.contains(i) || deliveries.get(i) >= 5).isTrue();
            }
        }
    }

    private static void write(
            SharesMachine table, Kind kind, ShareGroupPartition key, ShareProgress progress) {
        ShareCommand command = new ShareCommand(kind, key, 3, progress);
        ShareCommand read = table.decode(ShareCommand.LEVEL, ShareCommand.CODEC.encode(command));
        assertThat(read).isEqualTo(command);
        assertThat(table.apply(0, 0, read).reply()).isTrue();
        table.publish(0);
    }

    @Test
    void writesWithStaleLeaderEpochOrStateEpochAreRejected() {
        SharesMachine table = new SharesMachine();
        ShareGroupPartition key = new ShareGroupPartition("g", 7);
        write(table, Kind.INITIALIZE, key, new ShareProgress(1, 5, List.of()));
        write(table, Kind.UPDATE, key, new ShareProgress(1, 8, List.of()));
        // A retry of the same initialization.
        write(table, Kind.INITIALIZE, key, new ShareProgress(1, 5, List.of()));
        assertThat(table.progress(key).start()).isEqualTo(8);

        ShareCommand old =
                new ShareCommand(Kind.UPDATE, key, 2, new ShareProgress(1, 6, List.of()));
        assertThat(table.apply(0, 0, old).reply()).isFalse();
        write(table, Kind.INITIALIZE, key, new ShareProgress(2, 0, List.of()));
        ShareCommand before =
                new ShareCommand(Kind.UPDATE, key, 3, new ShareProgress(1, 9, List.of()));
        assertThat(table.apply(0, 0, before).reply()).isFalse();

        SharesMachine copy = new SharesMachine();
        table.snapshot(
                bytes -> {
                    ByteBuffer section = ByteBuffer.allocate(bytes.remaining());
                    section.put(bytes.duplicate()).flip();
                    copy.restore(table.snapshotVersion(), section);
                });
        copy.publish(0);
        assertThat(copy.all()).isEqualTo(table.all()).hasSize(1);
        assertThat(copy.digest()).isEqualTo(table.digest());
    }
}
