package io.mainstay.keyspace.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.view.Keyspace;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

class CheapCommandsTest {
    private static final long AMPLE = 1L << 30;

    private static boolean isCheap(String line, long quotaBytes, long limitBytes) {
        var invocation =
                new KeyspaceCommand.Invocation(
                        Stream.of(line.split(" "))
                                .map(word -> word.getBytes(StandardCharsets.UTF_8))
                                .toList());
        var execute =
                new KeyspaceCommand.Execute(
                        "default",
                        0,
                        false,
                        false,
                        quotaBytes,
                        false,
                        List.of(),
                        List.of(invocation),
                        List.of());
        return CheapCommands.isCheap(
                new KeyspaceCommand.ExecuteWithin(limitBytes, execute),
                Keyspace.empty(1, 2),
                AMPLE);
    }

    @Test
    void scriptsAndCommandsOnWholeValuesAreNotCheap() {
        assertThat(List.of("SET a b", "hincrby h f 1"))
                .allMatch(line -> isCheap(line, AMPLE, AMPLE));
        assertThat(List.of("EVAL x 0", "APPEND a b", "SUNIONSTORE a b", "NOSUCH"))
                .noneMatch(line -> isCheap(line, AMPLE, AMPLE));
    }

    @Test
    void writeThatMayEvictIsNotCheap() {
        assertThat(isCheap("SET a b", 1_000, AMPLE)).isFalse();
        assertThat(isCheap("SET a b", AMPLE, 1_000)).isFalse();
    }
}
