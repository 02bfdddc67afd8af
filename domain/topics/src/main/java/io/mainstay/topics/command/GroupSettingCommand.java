package io.mainstay.topics.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Map;

/// Changes the settings of a consumer group or share group. Encoded as the group name, then keys
/// and values.
///
/// @param changes a `null` value restores the default
public record GroupSettingCommand(String group, Map<String, @Nullable String> changes) {

    /// The format level that introduced this command.
    public static final int LEVEL = FormatLevel.TOOLS;

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(128);
        write(out);
        return out.finish();
    }

    /// Also used for snapshots.
    public void write(FieldWriter out) {
        out.text(group);
        TopicMetadataCommandCodec.write(changes, out);
    }

    public static GroupSettingCommand decode(int version, ByteBuffer bytes) {
        FormatLevel.requireSupported(version);
        return read(new FieldReader(bytes));
    }

    public static GroupSettingCommand read(FieldReader in) {
        return new GroupSettingCommand(in.text(), TopicMetadataCommandCodec.read(in));
    }
}
