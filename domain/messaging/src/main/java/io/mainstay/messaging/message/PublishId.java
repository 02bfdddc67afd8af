package io.mainstay.messaging.message;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/// The deduplication id of a message: its publisher and sequence number. A queue accepts each id
/// only once.
///
/// The id arrives in two headers, which are then removed. A client that forwards the message
/// therefore does not publish under another publisher's name.
///
/// An application's numbers may arrive in any order, so queues [track their gaps][#tracksGaps]. The
/// numbers that protocols assign arrive nearly in order, and old ones count as stored.
///
/// @param publisher 1 to [#MAX_PUBLISHER_BYTES] bytes of UTF-8
/// @param sequence a number that is unique among the publisher's messages, or its complement if
///     gaps are tracked. So that choice also passes through forwarded and held transactions
public record PublishId(String publisher, long sequence) {

    public static final String PUBLISHER_HEADER = "x-deduplication-publisher";
    public static final String SEQUENCE_HEADER = "x-deduplication-sequence";

    public static final int MAX_PUBLISHER_BYTES = 255;

    /// Starts and ends the digest of the user's name before a publisher name.
    private static final char SCOPE_MARK = '\u0001';

    private static final int SCOPE_CHARS = 24;

    /// Parses the id from the headers, and [scopes][#scopedTo] it to the user. Returns `null` if both headers are absent.
    ///
    /// @throws FieldTableException if only one of them is present, or one has an invalid value
    public static @Nullable PublishId of(FieldTable headers, String user)
            throws FieldTableException {
        Object publisher = headers.get(PUBLISHER_HEADER);
        Object sequence = headers.get(SEQUENCE_HEADER);
        if (publisher == null && sequence == null) {
            return null;
        }
        return withGapTracking(publisher(publisher), sequence(sequence)).scopedTo(user);
    }

    /// Returns an id that no other user's equals, although that user chose the same name.
    public PublishId scopedTo(String user) {
        boolean fits =
                publisher.getBytes(StandardCharsets.UTF_8).length
                        <= MAX_PUBLISHER_BYTES - SCOPE_CHARS;
        return new PublishId(
                SCOPE_MARK + digest(user) + SCOPE_MARK + (fits ? publisher : digest(publisher)),
                sequence);
    }

    private static String digest(String name) {
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256")
                            .digest(name.getBytes(StandardCharsets.UTF_8));
            return HexFormat.of().formatHex(hash, 0, (SCOPE_CHARS - 2) / 2);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256", e);
        }
    }

    public boolean isScoped() {
        return tracksGaps()
                && publisher.length() > SCOPE_CHARS
                && publisher.charAt(0) == SCOPE_MARK
                && publisher.charAt(SCOPE_CHARS - 1) == SCOPE_MARK;
    }

    /// Returns the id as release 0.4.0 stores it, with the name that the client chose.
    public PublishId unscoped() {
        return isScoped() ? new PublishId(publisher.substring(SCOPE_CHARS), sequence) : this;
    }

    /// @param number not negative
    public static PublishId withGapTracking(String publisher, long number) {
        return new PublishId(publisher, ~number);
    }

    /// Whether a queue must not take a missing old number for a duplicate.
    public boolean tracksGaps() {
        return sequence < 0;
    }

    public long number() {
        return tracksGaps() ? ~sequence : sequence;
    }

    /// Returns the headers without the two deduplication headers, as queues store them.
    public static FieldTable stripHeaders(FieldTable headers) {
        return headers.without(PUBLISHER_HEADER).without(SEQUENCE_HEADER);
    }

    private static String publisher(@Nullable Object value) throws FieldTableException {
        if (!(value instanceof String text)) {
            throw new FieldTableException(
                    "header '%s' is %s, allowed: a string"
                            .formatted(PUBLISHER_HEADER, describe(value)));
        }
        int bytes = text.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > MAX_PUBLISHER_BYTES) {
            throw new FieldTableException(
                    "header '%s' has %d bytes, allowed: 1 to %d"
                            .formatted(PUBLISHER_HEADER, bytes, MAX_PUBLISHER_BYTES));
        }
        return text;
    }

    private static long sequence(@Nullable Object value) throws FieldTableException {
        Long number =
                switch (value) {
                    case Byte n -> n.longValue();
                    case Short n -> n.longValue();
                    case Integer n -> n.longValue();
                    case Long n -> n;
                    case FieldValue.UnsignedByte(int n) -> (long) n;
                    case FieldValue.UnsignedShort(int n) -> (long) n;
                    case FieldValue.UnsignedInt(long n) -> n;
                    case null, default -> null;
                };
        if (number == null || number < 0) {
            throw new FieldTableException(
                    "header '%s' is %s, allowed: a whole number from 0 to %d"
                            .formatted(
                                    SEQUENCE_HEADER,
                                    number == null ? describe(value) : number,
                                    Long.MAX_VALUE));
        }
        return number;
    }

    private static String describe(@Nullable Object value) {
        return value == null ? "absent" : "of type " + FieldTypeNames.name(value);
    }
}
