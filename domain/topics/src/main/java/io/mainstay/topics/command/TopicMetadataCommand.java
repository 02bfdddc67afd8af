package io.mainstay.topics.command;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Leveled;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.TopicChange;

import java.util.List;
import java.util.Map;
import java.util.UUID;

/// A command for [TopicsMachine], which holds the topic metadata in `meta`, the cluster's metadata
/// raft group.
@Encoded
@CodedBy(TopicMetadataCommandCodec.class)
public sealed interface TopicMetadataCommand extends Leveled {

    /// The format level of a [LegacyChange].
    int LEVEL = FormatLevel.CLUSTERS;

    FieldCodec<TopicMetadataCommand> CODEC = FieldCodec.of(TopicMetadataCommand.class);

    /// A change that a client requested. A new topic goes to the least loaded raft groups with its
    /// replication factor; with the factor 0, its partitions are placed by the hash of its name.
    ///
    /// @param id the id to give a new topic, because a state machine must not generate random
    ///     numbers
    record Change(UUID id, TopicChange change) implements TopicMetadataCommand {}

    /// A [Change] below format level 5. A topic that it creates is [legacy][TopicView#legacy], and
    /// a legacy topic that it alters stays legacy.
    record LegacyChange(UUID id, TopicChange change) implements TopicMetadataCommand {}

    /// Sets arrival marks; nothing happens if the topic was deleted meanwhile.
    ///
    /// @param marks by partition
    record MarkArrivals(UUID id, String name, Map<Integer, ArrivalMark> marks)
            implements TopicMetadataCommand {
        public static final FieldCodec<Map<Integer, ArrivalMark>> MARKS_CODEC =
                FieldCodec.of(ArrivalMark.class).by(FieldCodec.INT);
    }

    /// A [Change] that creates or grows a topic in the given raft groups, and pins them.
    ///
    /// @param partitions one for each new partition
    record AssignedChange(UUID id, TopicChange change, List<Pin> partitions)
            implements TopicMetadataCommand {}

    /// Pins the raft group of these partitions, unless it has others with a different assignment.
    @Encoded
    record Reassign(Pin pin, List<PartitionName> partitions) implements TopicMetadataCommand {
        public static final FieldCodec<Reassign> FIELDS_CODEC = FieldCodec.of(Reassign.class);
    }

    /// Gives [serials][TopicView#serials] to the partitions from before format level 5.
    record AssignSerials() implements TopicMetadataCommand {}

    /// A raft group and its assigned nodes, with the preferred leader first.
    @Encoded
    record Pin(int group, List<Integer> nodes) {}

    /// @param topic the [stored name][TopicView#storedName]
    record PartitionName(String topic, int index) {}

    @Override
    default int requiredLevel() {
        return this instanceof LegacyChange ? LEVEL : FormatLevel.V0_3;
    }
}
