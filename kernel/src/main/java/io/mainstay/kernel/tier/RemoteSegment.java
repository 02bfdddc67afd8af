package io.mainstay.kernel.tier;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

/// An object with all payloads of one owner that were live in an address range when it was written.
///
/// @param end the address after its last payload
/// @param count the number of payloads
/// @param bytes the size of the object
/// @param crc the CRC32C of the object
@Encoded
public record RemoteSegment(
        String key,
        long start,
        long end,
        int count,
        int bytes,
        @CodedBy(UnsignedInt.class) int crc,
        long uploadedMs) {

    public static final FieldCodec<RemoteSegment> CODEC = FieldCodec.of(RemoteSegment.class);

    RemoteSegment withKey(String newKey) {
        return new RemoteSegment(newKey, start, end, count, bytes, crc, uploadedMs);
    }

    /// Encodes an `int` in at most five bytes, also if it is negative.
    static final class UnsignedInt {
        private UnsignedInt() {}

        static void write(FieldWriter out, int value) {
            out.number(Integer.toUnsignedLong(value));
        }

        static int read(FieldReader in) {
            return (int) in.number();
        }
    }
}
