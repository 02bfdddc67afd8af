package io.mainstay.topics.command;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// Changes the settings of a consumer group or share group.
///
/// @param changes a `null` value restores the default
@Encoded
@Since(GroupSettingCommand.LEVEL)
public record GroupSettingCommand(String group, Map<String, @Nullable String> changes) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.TOOLS;

    public static final FieldCodec<GroupSettingCommand> CODEC =
            FieldCodec.of(GroupSettingCommand.class);
}
