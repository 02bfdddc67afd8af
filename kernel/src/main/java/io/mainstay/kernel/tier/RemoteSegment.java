package io.mainstay.kernel.tier;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

/// An object with all payloads of one owner that were live in an address range when it was written.
///
/// @param end the address after its last payload
/// @param count the number of payloads
/// @param bytes the size of the object
/// @param crc the CRC32C of the object
public record RemoteSegment(
        String key, long start, long end, int count, int bytes, int crc, long uploadedMs) {

    RemoteSegment withKey(String newKey) {
        return new RemoteSegment(newKey, start, end, count, bytes, crc, uploadedMs);
    }

    FieldWriter write(FieldWriter out) {
        return out.text(key)
                .number(start)
                .number(end)
                .number(count)
                .number(bytes)
                .number(Integer.toUnsignedLong(crc))
                .number(uploadedMs);
    }

    static RemoteSegment read(FieldReader in) {
        return new RemoteSegment(
                in.text(),
                in.number(),
                in.number(),
                (int) in.number(),
                (int) in.number(),
                (int) in.number(),
                in.number());
    }
}
