package io.mainstay.messaging.queue.leader;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.topology.rules.ExchangeRules;

import org.junit.jupiter.api.Test;

import java.util.List;

class LeaderQueueRegistryTest {

    /// A forwarded publish is proposed as soon as its queue's id or a higher one is open.
    @Test
    void queuesOfOneTopologyChangeAreOpenedInTheOrderOfTheirIds() {
        FakeQueueGroup group = new FakeQueueGroup();
        QueueView older =
                ExchangeRules.delayQueue(group.queue.id() + 1, group.queue.group(), "/", "b", true);
        QueueView newer =
                ExchangeRules.delayQueue(group.queue.id() + 2, group.queue.group(), "/", "a", true);
        group.controlCommands.clear();

        group.dispatcher.queues().onQueuesDeclared(List.of(newer, older));

        assertThat(group.controlCommands)
                .containsExactly(
                        new QueueCommand.OpenDelayed(older.id()),
                        new QueueCommand.OpenDelayed(newer.id()));
        assertThat(group.dispatcher.queues().newestQueue()).isEqualTo(newer.id());
    }
}
