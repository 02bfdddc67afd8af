package io.mainstay.topics.search;

import io.mainstay.topics.api.RecordSearch.Header;
import io.mainstay.topics.api.RecordSearch.RecordPreview;
import io.mainstay.topics.api.RecordSelector;
import io.mainstay.topics.batch.StoredBatchReader;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/// Applies a [RecordSelector] to stored records. The text is searched in whole fields as they
/// stream by (Knuth-Morris-Pratt), so only the returned prefixes take memory. Not thread-safe.
final class RecordMatcher {
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_HEADER_NAME_BYTES = 1 << 10;
    private static final int MAX_HEADERS_BYTES = 4 << 20;

    private final RecordSelector selector;
    private final byte[] text;

    /// For each prefix of `text`, the length of its longest proper prefix that is also its suffix.
    private final int[] fallback;

    private boolean hasText;
    private boolean truncated;

    RecordMatcher(RecordSelector selector) {
        this.selector = selector;
        text = selector.text().getBytes(StandardCharsets.UTF_8);
        fallback = new int[text.length];
        for (int i = 0; i < text.length; i++) {
            text[i] = toLowerCase(text[i]);
            fallback[i] = i == 0 ? 0 : advance(fallback[i - 1], text[i]);
        }
    }

    /// Reads the current record; returns `null` if it does not match.
    @Nullable RecordPreview read(StoredBatchReader record) {
        hasText = text.length == 0;
        truncated = false;
        byte[] wanted = selector.key();
        int maxBytes = selector.maxFieldBytes();
        int keyBytes = record.readLength();
        if (wanted != null && keyBytes != wanted.length) {
            return null;
        }
        byte[] key = readField(record, keyBytes, wanted == null ? maxBytes : keyBytes);
        if (wanted != null && !Arrays.equals(key, wanted)) {
            return null;
        }
        if (key != null && key.length > maxBytes) {
            key = Arrays.copyOf(key, maxBytes);
            truncated = true;
        }
        int valueBytes = record.readLength();
        byte[] value = readField(record, valueBytes, maxBytes);
        List<Header> headers = readHeaders(record);
        return hasText
                ? new RecordPreview(
                        record.offset(),
                        record.timestamp(),
                        key,
                        value,
                        Math.max(0, valueBytes),
                        headers,
                        truncated)
                : null;
    }

    private List<Header> readHeaders(StoredBatchReader record) {
        List<Header> headers = new ArrayList<>();
        int count = record.readLength();
        int start = record.remaining();
        for (int i = 0; i < count; i++) {
            boolean isKept =
                    i < selector.maxHeaders() && start - record.remaining() < MAX_HEADERS_BYTES;
            if (!isKept && hasText) {
                break;
            }
            byte[] name = readField(record, record.readLength(), MAX_HEADER_NAME_BYTES);
            byte[] value = readField(record, record.readLength(), selector.maxFieldBytes());
            if (isKept) {
                headers.add(
                        new Header(
                                name == null ? "" : new String(name, StandardCharsets.UTF_8),
                                value));
            }
        }
        truncated |= headers.size() < count;
        return headers;
    }

    private byte @Nullable [] readField(StoredBatchReader record, int length, int maxBytes) {
        byte[] prefix = record.readPrefix(Math.min(length, maxBytes), maxBytes);
        if (prefix == null) {
            return null;
        }
        truncated |= length > maxBytes;
        int matched = search(0, prefix);
        int left = length - prefix.length;
        while (left > 0 && !hasText) {
            int bytes = Math.min(left, CHUNK_BYTES);
            matched = search(matched, Objects.requireNonNull(record.readPrefix(bytes, bytes)));
            left -= bytes;
        }
        record.readPrefix(left, 0);
        return prefix;
    }

    /// Returns the length of the prefix of `text` with which the field ends so far.
    private int search(int matchedBefore, byte[] bytes) {
        int matched = matchedBefore;
        for (int i = 0; i < bytes.length && !hasText; i++) {
            matched = advance(matched, toLowerCase(bytes[i]));
            hasText = matched == text.length;
        }
        return matched;
    }

    private int advance(int matched, byte next) {
        int length = matched;
        while (length > 0 && text[length] != next) {
            length = fallback[length - 1];
        }
        return text[length] == next ? length + 1 : 0;
    }

    private static byte toLowerCase(byte b) {
        return b >= 'A' && b <= 'Z' ? (byte) (b - 'A' + 'a') : b;
    }
}
