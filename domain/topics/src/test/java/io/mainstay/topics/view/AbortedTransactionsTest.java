package io.mainstay.topics.view;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

class AbortedTransactionsTest {

    @Test
    void behavesLikeAListAndLeavesEarlierVersionsAlone() {
        SplittableRandom random = new SplittableRandom(1);
        AbortedTransactions actual = AbortedTransactions.NONE;
        List<AbortedTransactionEntry> model = new ArrayList<>();
        long end = 0;
        for (int step = 0; step < 2_000; step++) {
            AbortedTransactions before = actual;
            List<AbortedTransactionEntry> modelBefore = List.copyOf(model);
            if (random.nextInt(40) == 0) {
                long start = end - random.nextInt(200) + 20;
                actual = actual.from(start);
                model.removeIf(one -> one.lastOffset() < start);
            } else {
                end += 1 + random.nextInt(5);
                model.add(new AbortedTransactionEntry(step, end - 1 - random.nextInt(30), end));
                actual = actual.with(model.getLast());
            }
            long from = end - random.nextInt(150);
            long to = from + random.nextInt(40);

            assertThat(actual.between(from, to))
                    .isEqualTo(
                            model.stream()
                                    .filter(
                                            one ->
                                                    one.lastOffset() >= from
                                                            && one.firstOffset() < to)
                                    .toList());
            assertThat(List.copyOf(before)).isEqualTo(modelBefore);
        }
    }
}
