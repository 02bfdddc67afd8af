package io.mainstay.topics.batch;

import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;

import java.nio.ByteBuffer;
import java.util.List;

/// Edits the record of `__consumer_offsets` that has the members of a classic consumer group.
public final class ClassicGroupRecord {

    private static final short KEY_VERSION = 2;

    private ClassicGroupRecord() {}

    public static boolean hasKey(byte[] key) {
        return key.length >= Short.BYTES && ByteBuffer.wrap(key).getShort() == KEY_VERSION;
    }

    /// Returns the value of a group whose last member has left at this time.
    public static byte[] withoutMembers(byte[] value, long timeMs) {
        ByteBuffer fields = ByteBuffer.wrap(value);
        short version = fields.getShort();
        GroupMetadataValue group = new GroupMetadataValue(new ByteBufferAccessor(fields), version);
        if (group.members().isEmpty()) {
            return value;
        }
        group.setMembers(List.of())
                .setLeader(null)
                .setProtocol(null)
                .setGeneration(group.generation() + 1)
                .setCurrentStateTimestamp(timeMs);
        return MessageUtil.toVersionPrefixedBytes(version, group);
    }
}
