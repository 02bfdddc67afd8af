package io.mainstay.messaging.queue.ingress;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupCommit;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.message.MessagePropertiesBuilder;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;

/// Tests which batches wait for the group commit.
class QueueIngressLingerTest {
    private final List<Proposal> proposed = new ArrayList<>();
    private final List<Runnable> joined = new ArrayList<>();
    private int offered;
    private final FakeGroup group = new FakeGroup();
    private final QueueIngress ingress =
            new QueueIngress(group, new ProposalBufferPool(), new UploadIdGenerator(1));

    private final class FakeGroup implements QueueCommandLog, GroupCommit, PublishSink {
        @Override
        public void propose(Proposal proposal) {
            proposed.add(proposal);
        }

        @Override
        public void proposeFreeing(Proposal proposal) {
            propose(proposal);
        }

        @Override
        public GroupCommit groupCommit() {
            return this;
        }

        @Override
        public void join(int commands, int bytes, Runnable propose) {
            offered += commands;
            joined.add(propose);
        }

        @Override
        public void onMoreCommands(int commands, int bytes) {
            offered += commands;
        }

        @Override
        public void onRepliesSent() {}

        @Override
        public Executor executor() {
            return Runnable::run;
        }

        @Override
        public void onPublishCompleted(
                PublishListener listener, long sequence, int bytes, PublishOutcome outcome) {}
    }

    private void publish(int count, int bodyBytes, Durability durability) {
        var properties = new MessagePropertiesBuilder().build();
        var message = new ComposedMessage("", "q", properties, new byte[bodyBytes], -1, null);
        for (int i = 0; i < count; i++) {
            ingress.publish(message, new long[] {1, 0}, durability, group, (_, _) -> {}, i);
        }
        ingress.flush();
    }

    private void publishDurable(int... counts) {
        for (int count : counts) {
            publish(count, 1, Durability.QUORUM_FSYNC);
        }
    }

    @Test
    void oneOrTwoMessagesAtATimeNeverLinger() {
        publishDurable(1, 2, 1);
        assertThat(proposed).extracting(Proposal::count).containsExactly(1, 2, 1);
    }

    @Test
    void pipelinedMessagesShareTheNextCommit() {
        publishDurable(3, 1, 0, 4);
        assertThat(proposed).hasSize(1);
        assertThat(joined).hasSize(1);
        assertThat(offered).isEqualTo(5);
        joined.getFirst().run();
        assertThat(proposed).extracting(Proposal::count).containsExactly(3, 5);
    }

    @Test
    void transientMessagesNeverLinger() {
        publishDurable(3);
        publish(4, 1, Durability.LEADER_MEMORY);
        assertThat(proposed).extracting(Proposal::count).containsExactly(3, 4);
    }

    @Test
    void batchThatFillsWhileLingeringIsProposedAtOnceAndOnlyOnce() {
        publishDurable(3, 2);
        publish(2, 600 << 10, Durability.QUORUM_FSYNC);
        assertThat(proposed).extracting(Proposal::count).containsExactly(3, 3);
        List.copyOf(joined).forEach(Runnable::run);
        assertThat(proposed).extracting(Proposal::count).containsExactly(3, 3, 1);
    }
}
