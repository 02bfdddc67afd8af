package io.mainstay.topics.state;

import io.mainstay.common.Check;
import io.mainstay.common.NumberedEnum;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.PayloadSink;
import io.mainstay.kernel.timer.Timer;
import io.mainstay.kernel.timer.Timers;
import io.mainstay.topics.api.HeldRecord;
import io.mainstay.topics.api.HeldRecord.State;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.command.PartitionCommand.Decide;
import io.mainstay.topics.command.PartitionCommand.Decision;
import io.mainstay.topics.command.PartitionCommand.HeldPart;
import io.mainstay.topics.view.HeldEntry;
import io.mainstay.topics.view.HeldSummary;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// The held batches of one partition. Apply thread only.
///
/// ```
/// DELAYED ──due──▶ released          HALF ──last check──▶ UNRESOLVED ──reschedule──▶ HALF
///    └──recall──▶ deleted            HALF, UNRESOLVED ──commit──▶ COMMITTED ──▶ released
///                                           ├──roll back──▶ deleted
///                                           └──roll back after a check──▶ ROLLED_BACK
/// ROLLED_BACK ──commit──▶ COMMITTED
///    └──due, or roll back──▶ deleted
/// ```
/// Half messages have odd numbers and their own index, so listing them skips no delayed batches.
/// The indexes and timers keep their blocks on disk.
public final class HeldBatches {
    static final Timers.Sizing SIZING = new Timers.Sizing(1024, 1024);

    /// The first snapshot version with rolled-back half messages.
    static final int WITH_ROLLED_BACK = 5;

    private static final int STATE_BITS = 3;
    private static final int CHECKS_BITS = 13;

    /// The count of checks stops here.
    public static final int MAX_CHECKS = (1 << CHECKS_BITS) - 1;

    private final HeldIndex delayedIndex;
    private final HeldIndex halfIndex;
    private Timers releases;
    private Timers checks;
    private Timers commits;
    private final HalfMessageDeduplicator deduplicator;

    /// A sorted map from the number, in place of the time, to the [packed][#pack] status. It has the
    /// batches whose status has changed, because the blocks of an index are immutable.
    private Timers updates;

    private HeldRecords.Counts counts = HeldRecords.Counts.NONE;

    /// The rolled-back half messages, of which `counts` has only the bytes.
    private long rolledBack;

    /// A sum over all entries, so that a digest reads no blocks.
    private long checksum;

    /// Null after a change.
    private @Nullable HeldSummary summary;

    HeldBatches(BlockStore store) {
        delayedIndex = new HeldIndex(store);
        halfIndex = new HeldIndex(store);
        releases = new Timers(store, SIZING);
        checks = new Timers(store, SIZING);
        commits = new Timers(store, SIZING);
        deduplicator = new HalfMessageDeduplicator(store);
        updates = new Timers(store, SIZING);
    }

    /// Returns the batch's number.
    long add(long timeMs, HeldPart part) {
        Hold hold = part.hold();
        var slot =
                new HeldIndex.Slot(
                        part.address(),
                        part.bytes(),
                        hold.dueMs(timeMs),
                        hold.token(),
                        hold.fingerprint());
        if (hold.half()) {
            deduplicator.onStored(hold.fingerprint(), timeMs);
        }
        long number = hold.half() ? 2 * halfIndex.add(slot) + 1 : 2 * delayedIndex.add(slot);
        schedule(initialStatus(number, slot));
        return number;
    }

    private static HeldRecord initialStatus(long number, HeldIndex.Slot slot) {
        State state = (number & 1) == 0 ? State.DELAYED : State.HALF;
        return new HeldRecord(number, state, slot.dueMs(), 0, slot.bytes());
    }

    private HeldIndex indexOf(long number) {
        return (number & 1) == 0 ? delayedIndex : halfIndex;
    }

    public @Nullable HeldEntry find(long number) {
        HeldIndex.Slot slot = indexOf(number).find(number >> 1);
        if (slot == null) {
            return null;
        }
        Timer update = updates.find(number, 0);
        HeldRecord status =
                update == null
                        ? initialStatus(number, slot)
                        : unpack(number, update.value(), slot.bytes());
        return new HeldEntry(status, slot.address(), slot.token(), slot.fingerprint());
    }

    private HeldEntry get(long number) {
        return Check.present(find(number), "Held batch %d is not indexed", number);
    }

    /// Visits the batches that are due for a check, or for release, until `visitor` returns false.
    public void forEachDue(boolean forCheck, long nowMs, Predicate<HeldEntry> visitor) {
        boolean[] hasRoom = {true};
        if (!forCheck) {
            commits.forEach(
                    timer -> {
                        hasRoom[0] = visitor.test(get(timer.key()));
                        return hasRoom[0];
                    });
        }
        if (hasRoom[0]) {
            (forCheck ? checks : releases)
                    .forEach(timer -> timer.dueMs() <= nowMs && visitor.test(get(timer.key())));
        }
    }

    /// See [HeldRecords#list].
    public List<HeldRecord> list(boolean half, long from, int max) {
        int parity = half ? 1 : 0;
        HeldIndex index = indexOf(parity);
        List<HeldRecord> found = new ArrayList<>();
        long sequence = index.ceiling(Math.ceilDiv(Math.max(0, from) - parity, 2));
        for (; sequence >= 0 && found.size() < max; sequence = index.ceiling(sequence + 1)) {
            HeldRecord status = get(2 * sequence + parity).status();
            if (status.state() == State.DELAYED || status.state().isUndecided()) {
                found.add(status);
            }
        }
        return found;
    }

    /// Removes a batch if it is due and the next in order, so that a release is neither repeated
    /// nor overtakes one that was lost.
    boolean release(long timeMs, long number) {
        List<Timer> first = ((number & 1) == 0 ? releases : commits).due(timeMs, 1);
        if (first.isEmpty() || first.getFirst().key() != number) {
            return false;
        }
        remove(get(number).status());
        return true;
    }

    /// Returns whether the decision took effect.
    boolean decide(long timeMs, Decide command) {
        if (command.decision() == Decision.IDEMPOTENT_COMMIT
                && deduplicator.hasReceipt(command.number(), command.token())) {
            return true;
        }
        HeldEntry entry = find(command.number());
        if (entry == null
                || (command.token() != Hold.ANY_TOKEN && command.token() != entry.token())) {
            return false;
        }
        HeldRecord old = entry.status();
        boolean applies =
                switch (command.decision()) {
                    case COMMIT, IDEMPOTENT_COMMIT, DELETE_COPY, ROLL_BACK ->
                            old.state().isUndecided() || old.state() == State.ROLLED_BACK;
                    case ROLL_BACK_AFTER_CHECK -> old.state().isUndecided();
                    case RECALL -> old.state() == State.DELAYED;
                    case RESCHEDULE -> old.state() == State.DELAYED || old.state().isUndecided();
                    // Not due any more if the same check was recorded before.
                    case CHECK_SENT, LAST_CHECK_SENT, CHECK_SKIPPED ->
                            old.state() == State.HALF && old.dueMs() <= timeMs;
                };
        if (!applies) {
            return false;
        }
        long dueMs = Hold.delay(command.delayMs(), 0).dueMs(timeMs);
        switch (command.decision()) {
            case RECALL -> remove(old);
            case ROLL_BACK -> rollBack(entry);
            case ROLL_BACK_AFTER_CHECK -> {
                // The response to a check may overtake the record of that check.
                if (old.dueMs() <= timeMs || updates.find(old.number(), 0) != null) {
                    update(old, State.ROLLED_BACK, dueMs, old.checks());
                } else {
                    rollBack(entry);
                }
            }
            case COMMIT -> commit(entry, timeMs);
            case IDEMPOTENT_COMMIT -> {
                commit(entry, timeMs);
                deduplicator.addReceipt(old.number(), entry.token(), timeMs);
            }
            case DELETE_COPY -> {
                rollBack(entry);
                deduplicator.addReceipt(old.number(), entry.token(), timeMs);
            }
            case RESCHEDULE ->
                    update(old, old.state().isUndecided() ? State.HALF : State.DELAYED, dueMs, 0);
            case CHECK_SENT -> update(old, State.HALF, dueMs, old.checks() + 1);
            case LAST_CHECK_SENT -> update(old, State.UNRESOLVED, timeMs, old.checks() + 1);
            case CHECK_SKIPPED -> update(old, State.HALF, dueMs, old.checks());
        }
        return true;
    }

    private void commit(HeldEntry half, long timeMs) {
        if (deduplicator.commit(half.fingerprint(), timeMs)) {
            update(half.status(), State.COMMITTED, timeMs, half.status().checks());
        } else {
            remove(half.status());
        }
    }

    private void rollBack(HeldEntry half) {
        deduplicator.onRolledBack(half.fingerprint());
        remove(half.status());
    }

    /// Whether a half message with this fingerprint was committed shortly before a time, or since.
    public boolean hasCommittedCopy(long fingerprint, long timeMs) {
        return deduplicator.isCommitted(fingerprint, timeMs);
    }

    /// Whether a half message with this fingerprint may still be committed.
    public boolean hasPendingCopy(long fingerprint) {
        return deduplicator.isPending(fingerprint);
    }

    private void update(HeldRecord old, State state, long dueMs, int sent) {
        var status =
                new HeldRecord(old.number(), state, dueMs, Math.min(sent, MAX_CHECKS), old.bytes());
        unschedule(old);
        updates.add(new Timer(status.number(), 0, pack(status)));
        schedule(status);
    }

    private void remove(HeldRecord status) {
        unschedule(status);
        indexOf(status.number()).remove(status.number() >> 1);
    }

    private void schedule(HeldRecord status) {
        if (status.state() != State.UNRESOLVED) {
            timersOf(status).add(new Timer(status.dueMs(), status.number(), 0));
        }
        count(status, 1);
    }

    private void unschedule(HeldRecord status) {
        timersOf(status).remove(status.dueMs(), status.number());
        updates.remove(status.number(), 0);
        count(status, -1);
    }

    private Timers timersOf(HeldRecord status) {
        return switch (status.state()) {
            case DELAYED -> releases;
            case COMMITTED -> commits;
            case HALF, UNRESOLVED, ROLLED_BACK -> checks;
        };
    }

    private void count(HeldRecord status, long sign) {
        long bytes = sign * status.bytes();
        counts =
                counts.plus(
                        switch (status.state()) {
                            case DELAYED, COMMITTED -> new HeldRecords.Counts(sign, 0, 0, bytes);
                            case HALF -> new HeldRecords.Counts(0, sign, 0, bytes);
                            case UNRESOLVED -> new HeldRecords.Counts(0, 0, sign, bytes);
                            case ROLLED_BACK -> new HeldRecords.Counts(0, 0, 0, bytes);
                        });
        rolledBack += status.state() == State.ROLLED_BACK ? sign : 0;
        checksum += sign * pack(status) * (2 * status.number() + 1);
        summary = null;
    }

    /// `dueMs (48) | checks (13) | state (3)`
    private static long pack(HeldRecord status) {
        return (status.dueMs() << CHECKS_BITS | status.checks()) << STATE_BITS
                | status.state().number();
    }

    private static HeldRecord unpack(long number, long packed, int bytes) {
        return new HeldRecord(
                number,
                NumberedEnum.of(State.class, packed & ((1 << STATE_BITS) - 1)),
                packed >>> (STATE_BITS + CHECKS_BITS),
                (int) (packed >>> STATE_BITS) & MAX_CHECKS,
                bytes);
    }

    long size() {
        return counts.delayed() + counts.half() + counts.unresolved() + rolledBack;
    }

    HeldSummary summary() {
        if (summary == null) {
            long commitMs = commits.nextDueMs();
            summary =
                    new HeldSummary(
                            counts,
                            Math.min(commitMs, releases.nextDueMs()),
                            checks.nextDueMs(),
                            commitMs != Long.MAX_VALUE);
        }
        return summary;
    }

    long lowestAddress() {
        return Math.min(delayedIndex.lowestAddress(), halfIndex.lowestAddress());
    }

    void forEachPayload(long from, long to, PayloadSink sink) {
        delayedIndex.forEachPayload(from, to, sink);
        halfIndex.forEachPayload(from, to, sink);
    }

    long payloadBytes() {
        return counts.bytes() + size() * StateMachine.PAYLOAD_OVERHEAD_BYTES;
    }

    void forEachHandle(LongConsumer each) {
        delayedIndex.forEachHandle(each);
        halfIndex.forEachHandle(each);
        deduplicator.forEachHandle(each);
        List.of(releases, checks, commits, updates).forEach(timers -> timers.forEachHandle(each));
    }

    /// @param withHandles false for a digest
    void write(SnapshotLongWriter out, boolean withHandles) {
        out.put(counts.delayed());
        out.put(counts.half());
        out.put(counts.unresolved());
        out.put(counts.bytes());
        out.put(checksum);
        out.put(rolledBack);
        if (withHandles) {
            delayedIndex.write(out);
            halfIndex.write(out);
            deduplicator.write(out);
            List.of(releases, checks, commits, updates)
                    .forEach(timers -> timers.write(out::put, true));
        }
    }

    static HeldBatches read(int version, StoredInput in, BlockStore store) {
        HeldBatches held = new HeldBatches(store);
        held.counts =
                new HeldRecords.Counts(in.getLong(), in.getLong(), in.getLong(), in.getLong());
        held.checksum = in.getLong();
        held.rolledBack = version >= WITH_ROLLED_BACK ? in.getLong() : 0;
        held.delayedIndex.read(in);
        held.halfIndex.read(in);
        held.deduplicator.read(in);
        held.releases = Timers.read(in, store, SIZING);
        held.checks = Timers.read(in, store, SIZING);
        held.commits = Timers.read(in, store, SIZING);
        held.updates = Timers.read(in, store, SIZING);
        return held;
    }
}
