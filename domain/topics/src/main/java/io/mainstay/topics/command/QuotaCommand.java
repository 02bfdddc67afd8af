package io.mainstay.topics.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.topics.api.QuotaStore.Change;

import java.util.List;

/// Changes client quotas.
@Encoded
@Since(QuotaCommand.LEVEL)
public record QuotaCommand(List<Change> changes) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.CLUSTERS;

    public static final FieldCodec<QuotaCommand> CODEC = FieldCodec.of(QuotaCommand.class);
}
