package io.mainstay.head.http.kv;

import io.mainstay.head.http.router.ByteText;
import io.mainstay.head.http.router.PayloadText;
import io.mainstay.kv.api.KvEntry;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;

/// A key with its value, or with the start of it.
record KvKeyJson(
        String key,
        String value,
        String encoding,
        boolean truncated,
        int bytes,
        long createRevision,
        long modRevision,
        long version,
        @Nullable String lease,
        @Nullable Long flags) {
    static KvKeyJson of(KvEntry entry, int maxValueBytes) {
        byte[] start = Arrays.copyOf(entry.value(), Math.min(entry.value().length, maxValueBytes));
        boolean isTruncated = start.length < entry.value().length;
        String text = PayloadText.decodeUtf8(ByteBuffer.wrap(start), isTruncated);
        return new KvKeyJson(
                ByteText.encode(entry.key(), Integer.MAX_VALUE),
                text == null ? Base64.getEncoder().encodeToString(start) : text,
                text == null ? "base64" : "utf8",
                isTruncated,
                entry.value().length,
                entry.createRevision(),
                entry.modRevision(),
                entry.version(),
                entry.lease() == 0 ? null : HexFormat.of().toHexDigits(entry.lease()),
                entry.flags() == 0 ? null : entry.flags());
    }
}
