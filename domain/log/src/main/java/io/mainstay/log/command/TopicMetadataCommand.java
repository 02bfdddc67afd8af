package io.mainstay.log.command;

import io.mainstay.log.api.ArrivalMark;
import io.mainstay.log.api.TopicChange;

import java.util.Map;
import java.util.UUID;

/// A command for the topics in `meta`.
public sealed interface TopicMetadataCommand {

    /// A change that a client requested.
    ///
    /// @param id for a topic that is new: machines draw no random numbers
    record Change(UUID id, TopicChange change) implements TopicMetadataCommand {}

    /// The same below format level 5: a topic that it creates is [legacy][TopicView#legacy], and
    /// one that it alters stays so.
    record LegacyChange(UUID id, TopicChange change) implements TopicMetadataCommand {}

    /// Sets arrival marks; nothing happens if the topic was deleted meanwhile.
    ///
    /// @param marks by partition
    record MarkArrivals(UUID id, String name, Map<Integer, ArrivalMark> marks)
            implements TopicMetadataCommand {}
}
