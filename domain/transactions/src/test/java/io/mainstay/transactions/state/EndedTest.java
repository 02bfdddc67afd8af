package io.mainstay.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.Terms;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/// Members forget the same transactions, in whatever order those of one millisecond ended or were restored.
class EndedTest {

    @Test
    void theyLeaveByTimeAndNumber() {
        SplittableRandom random = new SplittableRandom(1);
        Ended ended = new Ended();
        PriorityQueue<GlobalTransaction> model = new PriorityQueue<>(Ended.ORDER);
        long nowMs = 0;
        for (int step = 0; step < 20_000; step++) {
            if (model.isEmpty() || random.nextInt(100) < 52) {
                nowMs += random.nextInt(8) == 0 ? 1 : 0;
                GlobalTransaction one = ended(random.nextLong(), nowMs);
                ended.add(one);
                model.add(one);
            } else {
                assertThat(ended.firstMs()).isEqualTo(model.element().changedMs());
                assertThat(ended.removeFirst()).isSameAs(model.remove());
            }
            assertThat(ended.size()).isEqualTo(model.size());
        }
    }

    private static GlobalTransaction ended(long number, long atMs) {
        return new GlobalTransaction(
                "t" + number,
                number,
                Mode.XA,
                Status.SUCCEEDED,
                Terms.USUAL,
                Leg.to(""),
                "",
                "",
                List.of(),
                "",
                List.of(),
                0,
                atMs,
                Long.MAX_VALUE);
    }
}
