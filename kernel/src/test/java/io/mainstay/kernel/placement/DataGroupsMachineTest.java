package io.mainstay.kernel.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.placement.DataGroupCommand.Adopt;
import io.mainstay.kernel.placement.DataGroupCommand.Assign;
import io.mainstay.kernel.placement.DataGroupCommand.CancelCreate;
import io.mainstay.kernel.placement.DataGroupCommand.CaughtUp;
import io.mainstay.kernel.placement.DataGroupCommand.CompleteMove;
import io.mainstay.kernel.placement.DataGroupCommand.Create;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

class DataGroupsMachineTest {
    private final DataGroupsMachine machine = new DataGroupsMachine(() -> 4);

    private boolean apply(DataGroupCommand command) {
        return machine.apply(0, 0, command).reply();
    }

    @Test
    void redirectedMoveKeepsEveryPossibleVoterAndIgnoresOldReports() {
        apply(new Adopt(1, 0, List.of(1, 2, 3), 1));
        apply(new Assign(1, 1, List.of(1, 4, 5), 1));
        apply(new CaughtUp(1, 2, 4));
        apply(new Assign(1, 2, List.of(1, 2, 6), 1));

        assertThat(apply(new CaughtUp(1, 2, 6))).isFalse();
        assertThat(apply(new CompleteMove(1, 2))).isFalse();
        assertThat(machine.applied().hostsOf(1)).containsExactly(1, 2, 3, 4);
    }

    @Test
    void groupIdIsUsedOnceAndAnActiveGroupIsNeverCancelled() {
        assertThat(apply(new Create(4, 1, List.of(1), 1))).isFalse();
        assertThat(apply(new Create(5, 1, List.of(1), 1))).isTrue();
        assertThat(machine.applied().withFactor(1)).isEmpty();
        assertThat(apply(new Assign(5, 1, List.of(2), 2))).isFalse();
        assertThat(apply(new CancelCreate(5))).isTrue();
        assertThat(apply(new Create(5, 1, List.of(2), 2))).isFalse();

        apply(new Create(6, 1, List.of(2), 2));
        apply(new CompleteMove(6, 1));
        assertThat(apply(new CancelCreate(6))).isFalse();
        assertThat(machine.applied().ids()).containsExactly(1, 2, 3, 4, 6);
    }

    @Test
    void minimumFactorIsThreeUntilItIsSet() {
        assertThat(IntStream.rangeClosed(0, 6).map(machine.applied()::effectiveFactor))
                .containsExactly(3, 3, 3, 3, 5, 5, 5);
        apply(new DataGroupCommand.SetMinFactor(1));
        assertThat(IntStream.rangeClosed(0, 6).map(machine.applied()::effectiveFactor))
                .containsExactly(3, 1, 3, 3, 5, 5, 5);
    }

    /// Logs are replayed through this choice, so the expected values must never change.
    @Test
    void choosesDifferentLeadersAndThenTheLeastLoadedGroups() {
        IntStream.rangeClosed(1, 4)
                .forEach(id -> apply(new Adopt(id, 0, List.of(1, 2, 3), Math.min(id, 3))));
        assertThat(machine.applied().choose(3, NodePool.GENERAL, 6, id -> id == 1 ? 9 : 0, 2))
                .containsExactly(3, 2, 1, 4, 2, 1);
    }
}
