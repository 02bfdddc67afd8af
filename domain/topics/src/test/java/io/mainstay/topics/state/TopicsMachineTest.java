package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.TopicChange.Configure;
import io.mainstay.topics.api.TopicChange.Create;
import io.mainstay.topics.api.TopicChange.Grow;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.batch.BatchPolicy;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.command.TopicMetadataCommand.Change;
import io.mainstay.topics.command.TopicMetadataCommand.LegacyChange;
import io.mainstay.topics.command.TopicMetadataCommand.MarkArrivals;
import io.mainstay.topics.command.TopicMetadataCommandCodec;

import org.junit.jupiter.api.Test;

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
                        TopicMetadataCommandCodec.level(command),
                        TopicMetadataCommandCodec.encode(command)));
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

        assertThat(machine.writtenVersion()).isEqualTo(1);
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
}
