package io.mainstay.messaging.api;

import io.mainstay.common.codec.WriteCondition;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// The xid of an XA branch.
///
/// @param globalId in lower-case hex, like `qualifier`
public record XaId(int format, String globalId, String qualifier) {
    /// The limit of the XA specification, for each of the two parts.
    public static final int MAX_BYTES = 64;

    public static XaId of(int format, byte[] globalId, byte[] qualifier) {
        if (globalId.length > MAX_BYTES || qualifier.length > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a part of the xid is longer than %d bytes".formatted(MAX_BYTES));
        }
        return new XaId(
                format, HexFormat.of().formatHex(globalId), HexFormat.of().formatHex(qualifier));
    }

    /// Returns a hash that is stored, and so must never change.
    public long digestIn(String vhost) {
        return WriteCondition.versionOf(StandardCharsets.UTF_8.encode(this + "/" + vhost));
    }

    @Override
    public String toString() {
        return format + ":" + globalId + ":" + qualifier;
    }
}
