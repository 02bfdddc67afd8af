package io.mainstay.topics.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.KafkaAcl;

import java.util.List;

/// Removes some ACLs, then adds others.
@Encoded
@Since(AclCommand.LEVEL)
public record AclCommand(List<KafkaAcl> added, List<KafkaAcl> removed) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    public static final FieldCodec<AclCommand> CODEC = FieldCodec.of(AclCommand.class);
}
