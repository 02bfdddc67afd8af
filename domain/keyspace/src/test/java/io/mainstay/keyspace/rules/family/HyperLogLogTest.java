package io.mainstay.keyspace.rules.family;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.view.StringValue;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

/// Replicas of two releases apply the same commands, so a shortcut may change no byte and no charge.
class HyperLogLogTest {

    private static List<byte[]> elements(int from, int count) {
        return IntStream.range(from, from + count).mapToObj(i -> Bytes.latin1("e" + i)).toList();
    }

    @Test
    void denseShortcutsEqualADecodedSketch() {
        HyperLogLog first = new HyperLogLog();
        elements(0, 5_000).forEach(first::add);
        // A value from Redis has a cached count.
        StringValue stored =
                first.encode(new Budget(Long.MAX_VALUE))
                        .overwrite(8, new byte[] {7, 7, 0, 0, 0, 0, 0, 0});
        for (int round = 1; round <= 100; round++) {
            List<byte[]> added = elements(5_000 * round, 10 * round);
            Budget decodedBudget = new Budget(Long.MAX_VALUE);
            HyperLogLog decoded = new HyperLogLog();
            decoded.merge(stored, decodedBudget);
            added.forEach(decoded::add);
            StringValue expected = decoded.encode(decodedBudget);
            byte[] before = stored.bytes();

            Budget budget = new Budget(Long.MAX_VALUE);
            StringValue changed = HyperLogLog.addToDense(stored, added, budget);

            assertThat(changed.bytes()).isEqualTo(expected.bytes());
            assertThat(budget.used()).isEqualTo(decodedBudget.used());
            assertThat(stored.bytes()).isEqualTo(before);
            for (int read = 0; read < 2; read++) {
                assertThat(HyperLogLog.estimateOf(changed, budget)).isEqualTo(decoded.estimate());
            }
            assertThat(budget.used()).isEqualTo(2 * decodedBudget.used());
            stored = changed;
        }
    }
}
