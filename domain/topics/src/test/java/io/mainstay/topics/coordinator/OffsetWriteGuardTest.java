package io.mainstay.topics.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class OffsetWriteGuardTest {
    private final OffsetWriteGuard guard = new OffsetWriteGuard();

    @Test
    void aWriteDisturbsOnlyItsGroup() {
        Object reset = guard.watch("a", 1);
        Object other = guard.watch("b", 1);
        guard.write(List.of("a"), () -> true);
        assertThat(guard.writeIfUndisturbed("a", 1, reset, () -> true)).isEmpty();
        assertThat(guard.writeIfUndisturbed("b", 1, other, () -> true)).isPresent();
    }

    @Test
    void onlyOneOfTwoSwapsOfAPartitionWrites() {
        Object first = guard.watch("a", 1);
        Object second = guard.watch("a", 1);
        Object neighbor = guard.watch("a", 2);
        assertThat(guard.writeIfUndisturbed("a", 1, first, () -> true)).isEmpty();
        assertThat(guard.writeIfUndisturbed("a", 1, second, () -> true)).isPresent();
        assertThat(guard.writeIfUndisturbed("a", 2, neighbor, () -> true)).isPresent();
    }
}
