package io.mainstay.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.transactions.api.RowLocks.LockOutcome;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Granted;
import io.mainstay.transactions.api.RowLocks.LockOutcome.Locked;
import io.mainstay.transactions.lock.command.RowLockCommand;
import io.mainstay.transactions.lock.command.RowLockCommand.Acquire;
import io.mainstay.transactions.lock.command.RowLockCommand.Release;
import io.mainstay.transactions.lock.state.RowLockMachine;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

class RowLocksTest {

    private final RowLockMachine machine = new RowLockMachine();

    private LockOutcome apply(RowLockCommand command) {
        RowLockCommand read =
                machine.decode(RowLockCommand.LEVEL, RowLockCommand.CODEC.encode(command));
        LockOutcome outcome = machine.apply(1, 1, read).reply();
        machine.publish(1);
        return outcome;
    }

    @Test
    void locksAllRowsOrNone() {
        assertThat(apply(new Acquire("db", "a", List.of("t:1", "t:2"))))
                .isEqualTo(new Granted(List.of("t:1", "t:2")));
        assertThat(apply(new Acquire("db", "b", List.of("t:3", "t:2"))))
                .isEqualTo(new Locked("t:2", "a"));
        assertThat(machine.owner("db", "t:3")).isNull();
        assertThat(apply(new Acquire("db", "a", List.of("t:2", "t:3"))))
                .isEqualTo(new Granted(List.of("t:3")));
        assertThat(apply(new Acquire("other", "b", List.of("t:2")))).isInstanceOf(Granted.class);
    }

    @Test
    void onlyTheOwnerReleasesALock() {
        apply(new Acquire("db", "a", List.of("t:1", "t:2", "t:3")));
        apply(new Release("db", "b", List.of()));
        apply(new Release("other", "a", List.of()));
        assertThat(machine.owner("db", "t:1")).isEqualTo("a");
        apply(new Release("db", "a", List.of("t:1")));
        assertThat(machine.all().values()).containsExactly("a", "a");
        apply(new Release("db", "a", List.of()));
        assertThat(machine.all()).isEmpty();
    }

    @Test
    void theLengthOfLockedNamesIsCounted() {
        apply(new Acquire("db", "a", List.of("t:1", "t:1", "t:22")));
        apply(new Acquire("db", "b", List.of("t:333", "t:22")));
        assertThat(machine.nameChars()).isEqualTo(7);
        apply(new Release("db", "a", List.of("t:1")));
        assertThat(machine.nameChars()).isEqualTo(4);
    }

    /// Compares the state machine with a map, and occasionally restores it from a snapshot.
    @Test
    void aRowHasOneOwnerInEveryHistory() {
        SplittableRandom random = new SplittableRandom(7);
        Map<String, String> model = new HashMap<>();
        RowLockMachine present = machine;
        for (int i = 0; i < 5_000; i++) {
            String gid = "g" + random.nextInt(4);
            List<String> rows = List.of("t:" + random.nextInt(6), "t:" + (6 + random.nextInt(6)));
            if (random.nextInt(3) == 0) {
                List<String> freed = random.nextBoolean() ? rows : List.of();
                present.apply(i, i, new Release("db", gid, freed));
                model.entrySet()
                        .removeIf(
                                row ->
                                        row.getValue().equals(gid)
                                                && (freed.isEmpty()
                                                        || freed.contains(row.getKey())));
            } else {
                boolean free =
                        rows.stream().allMatch(row -> model.getOrDefault(row, gid).equals(gid));
                LockOutcome outcome = present.apply(i, i, new Acquire("db", gid, rows)).reply();
                assertThat(outcome instanceof Granted).isEqualTo(free);
                if (free) {
                    rows.forEach(row -> model.put(row, gid));
                }
            }
            if (random.nextInt(100) == 0) {
                present = copy(present);
            }
            present.publish(i);
        }
    }

    private static RowLockMachine copy(RowLockMachine of) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        of.snapshot(
                part -> {
                    byte[] some = new byte[part.remaining()];
                    part.get(some);
                    bytes.writeBytes(some);
                });
        RowLockMachine copy = new RowLockMachine();
        copy.restore(copy.snapshotVersion(), ByteBuffer.wrap(bytes.toByteArray()));
        assertThat(copy.digest()).isEqualTo(of.digest());
        return copy;
    }
}
