package io.mainstay.transactions.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;

/// Replicas must purge the same transactions, regardless of the order in which those of one
/// millisecond ended or were restored.
class EndedTransactionQueueTest {

    @Test
    void removesByEndTimeAndThenByNumber() {
        SplittableRandom random = new SplittableRandom(1);
        EndedTransactionQueue ended = new EndedTransactionQueue();
        PriorityQueue<GlobalTransaction> model = new PriorityQueue<>(EndedTransactionQueue.ORDER);
        long nowMs = 0;
        for (int step = 0; step < 20_000; step++) {
            if (model.isEmpty() || random.nextInt(100) < 52) {
                nowMs += random.nextInt(8) == 0 ? 1 : 0;
                GlobalTransaction one = ended(random.nextLong(), nowMs);
                ended.add(one);
                model.add(one);
            } else {
                assertThat(ended.oldestEndMs()).isEqualTo(model.element().changedMs());
                assertThat(ended.removeFirst()).isSameAs(model.remove());
            }
            assertThat(ended.size()).isEqualTo(model.size());
        }
    }

    private static GlobalTransaction ended(long number, long atMs) {
        return new GlobalTransaction(
                "t" + number,
                number,
                TransactionMode.XA,
                TransactionStatus.SUCCEEDED,
                TransactionPolicy.DEFAULT,
                BranchLeg.to(""),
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
