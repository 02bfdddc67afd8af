package io.mainstay.head.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class FanoutBudgetTest {
    @Test
    void publishersOfAnEventLoopShareTheBudgetAndAllProgress() {
        FanoutBudget budget = new FanoutBudget();
        List<Runnable> tasks = new ArrayList<>();
        int queues = 1_500;
        int[] published = new int[100];
        for (int i = 0; i < published.length; i++) {
            while (published[i] * queues < budget.connectionLimit()) {
                budget.add(queues, tasks::add);
                published[i]++;
            }
        }
        int alone = Math.ceilDiv(AmqpLimits.FANOUT_COPIES, queues);
        assertThat(published).containsOnly(alone, 1).containsOnlyOnce(alone);

        assertThat(tasks).hasSize(1);
        tasks.getFirst().run();
        assertThat(budget.connectionLimit()).isEqualTo(AmqpLimits.FANOUT_COPIES);
    }
}
