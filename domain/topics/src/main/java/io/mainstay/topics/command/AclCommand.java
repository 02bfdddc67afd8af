package io.mainstay.topics.command;

import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.AclPattern;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicCopy;

import java.util.List;

/// Removes some ACLs, then adds others; or changes what else protects a resource.
///
/// @param staysClosed whether a pattern that loses its last ALLOW is closed
/// @param opened closed patterns to open
/// @param completesScan whether the copies that 0.4.0 made are now all recorded
@Encoded
@Since(AclCommand.LEVEL)
public record AclCommand(
        List<KafkaAcl> added,
        List<KafkaAcl> removed,
        @Appended @Since(FormatLevel.V0_5) boolean staysClosed,
        @Appended @Since(FormatLevel.V0_5) List<AclPattern> opened,
        @Appended @Since(FormatLevel.V0_5) List<TopicCopy> addedCopies,
        @Appended @Since(FormatLevel.V0_5) List<TopicCopy> removedCopies,
        @Appended @Since(FormatLevel.V0_5) boolean completesScan) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    public static final FieldCodec<AclCommand> CODEC = FieldCodec.of(AclCommand.class);

    public static AclCommand change(
            List<KafkaAcl> added, List<KafkaAcl> removed, boolean staysClosed) {
        return new AclCommand(added, removed, staysClosed, List.of(), List.of(), List.of(), false);
    }

    public static AclCommand open(List<AclPattern> opened) {
        return new AclCommand(List.of(), List.of(), false, opened, List.of(), List.of(), false);
    }

    public static AclCommand copies(
            List<TopicCopy> added, List<TopicCopy> removed, boolean completesScan) {
        return new AclCommand(
                List.of(), List.of(), false, List.of(), added, removed, completesScan);
    }
}
