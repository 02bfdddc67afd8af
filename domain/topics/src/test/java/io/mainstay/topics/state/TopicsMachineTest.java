package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicChange.Configure;
import io.mainstay.topics.api.TopicChange.Create;
import io.mainstay.topics.api.TopicChange.Grow;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.command.TopicMetadataCommand.Change;
import io.mainstay.topics.command.TopicMetadataCommand.LegacyChange;
import io.mainstay.topics.command.TopicMetadataCommand.MarkArrivals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

class TopicsMachineTest {

    private static final UUID ID = new UUID(1, 2);

    private final TopicsMachine machine = new TopicsMachine(() -> new SlotMap(2));

    /// Applies a command, and returns the topic as a snapshot restores it.
    private TopicView apply(TopicMetadataCommand command) {
        machine.apply(
                0,
                0,
                machine.decode(
                        TopicMetadataCommand.CODEC.levelOf(command),
                        TopicMetadataCommand.CODEC.encode(command)));
        TopicsMachine restored = new TopicsMachine(() -> new SlotMap(2));
        machine.snapshot(bytes -> restored.restore(machine.writtenVersion(), bytes));
        restored.publish(0);
        return Objects.requireNonNull(restored.view().topic("t"));
    }

    @Test
    void aTopicOfTheEarlierReleaseKeepsItsBehaviourUntilItIsAltered() {
        apply(new LegacyChange(ID, new Create("t", 1, Map.of("compression.type", "gzip"))));
        apply(new LegacyChange(ID, new Configure("t", Map.of("retention.ms", "1"))));
        BatchPolicy before = BatchPolicy.of(apply(new Change(ID, new Grow("t", 2))));

        assertThat(before.compression()).isNull();
        assertThat(before.maxAfterMs()).isEqualTo(Long.MAX_VALUE);

        BatchPolicy after =
                BatchPolicy.of(
                        apply(new Change(ID, new Configure("t", Map.of("retention.ms", "2")))));

        assertThat(after.compression()).isNotNull();
        assertThat(after.maxAfterMs()).isEqualTo(3_600_000);
    }

    @Test
    void arrivalMarksBelongToOneTopicIdAndSurviveChanges() {
        Map<Integer, ArrivalMark> marks = Map.of(0, new ArrivalMark(5, 1_000));
        apply(new LegacyChange(ID, new Create("t", 1, Map.of())));

        assertThat(apply(new MarkArrivals(new UUID(3, 4), "t", marks)).arrivalMarks()).isEmpty();
        assertThat(apply(new MarkArrivals(ID, "t", marks)).legacy()).isTrue();
        apply(new Change(ID, new Grow("t", 2)));
        assertThat(apply(new Change(ID, new Configure("t", Map.of()))).arrivalMarks())
                .isEqualTo(marks);
    }

    @Test
    void messageIdsSurviveGrowthAndNeverResolveToARecreatedTopic() {
        TopicView legacy = apply(new LegacyChange(ID, new Create("t", 1, Map.of())));
        assertThat(MessageId.of(legacy, 0, 5)).isEqualTo(MessageId.NONE);
        long first = MessageId.of(apply(new TopicMetadataCommand.AssignSerials()), 0, 5);
        apply(new Change(new UUID(3, 4), new Create("other", 2, Map.of())));
        TopicView grown = apply(new Change(ID, new Grow("t", 3)));
        machine.publish(0);
        MessageId held = new MessageId(grown, 2, true, 9);

        assertThat(List.of(first, held.toLong()))
                .containsExactly(0x0000020000000005L, 0x40000a0000000009L);
        assertThat(MessageId.resolve(machine.view(), first))
                .isEqualTo(new MessageId(grown, 0, false, 5));
        assertThat(MessageId.resolve(machine.view(), held.toLong())).isEqualTo(held);
        assertThat(MessageId.resolve(machine.view().in("team"), first)).isNull();
        assertThat(MessageId.resolve(machine.view(), first | Long.MIN_VALUE)).isNull();
        assertThat(MessageId.of(grown, 0, 1L << 41)).isEqualTo(MessageId.NONE);

        machine.apply(0, 0, new Change(ID, new TopicChange.Delete("t")));
        machine.snapshot(bytes -> machine.restore(machine.writtenVersion(), bytes));
        apply(new Change(ID, new Create("t", 3, Map.of())));
        machine.publish(0);
        assertThat(MessageId.resolve(machine.view(), first)).isNull();
        assertThat(MessageId.resolve(machine.view(), held.toLong())).isNull();
    }

    @Test
    void messageIdsResolveWithHighSerials() {
        TopicView topic =
                new TopicView("t", ID, 1, List.of(1, 1, 1), Map.of())
                        .withSerials(List.of((1 << 20) - 1, 1 << 20, MessageId.MAX_SERIAL));
        for (int partition = 0; partition < 3; partition++) {
            MessageId id = new MessageId(topic, partition, true, (1L << 33) - 1);
            assertThat(MessageId.resolve(new TopicsView(Map.of("t", topic), 1), id.toLong()))
                    .isEqualTo(id);
        }
    }
}
