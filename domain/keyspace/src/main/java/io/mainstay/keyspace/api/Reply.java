package io.mainstay.keyspace.api;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/// The reply to a command, in RESP3's types. Each type states its RESP2 encoding if that differs.
/// Strings hold one byte per character.
public sealed interface Reply {

    Reply OK = new Status("OK");
    Reply NULL = new Null();
    Reply NULL_ARRAY = new NullArray();
    Reply EMPTY_ARRAY = new Array(List.of());
    Reply ZERO = new Int(0);
    Reply ONE = new Int(1);

    record Status(String text) implements Reply {
        public Status {
            text = oneLine(text);
        }
    }

    /// An error. The message starts with a code such as `ERR` or `WRONGTYPE`.
    record Failure(String message) implements Reply {
        public Failure {
            message = oneLine(message);
        }
    }

    record Int(long value) implements Reply {}

    record Bulk(byte[] bytes) implements Reply {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Bulk that && Arrays.equals(bytes, that.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        @Override
        public String toString() {
            return '"' + Bytes.latin1(bytes) + '"';
        }
    }

    /// `$-1` in RESP2.
    record Null() implements Reply {}

    /// `*-1` in RESP2.
    record NullArray() implements Reply {}

    record Array(List<Reply> items) implements Reply {}

    /// An array in RESP2.
    record SetOf(List<Reply> items) implements Reply {}

    /// Alternating keys and values; a flat array in RESP2.
    record MapOf(List<Reply> items) implements Reply {}

    /// A bulk string in RESP2.
    record Real(double value) implements Reply {
        public String text() {
            return RedisNumbers.format(value);
        }
    }

    /// The integer 1 or 0 in RESP2.
    record Bool(boolean value) implements Reply {}

    /// A bulk string in RESP2.
    record BigNumber(String digits) implements Reply {
        public BigNumber {
            digits = oneLine(digits);
        }
    }

    /// A bulk string without the three-letter format in RESP2.
    record Verbatim(String format, String text) implements Reply {}

    /// The result of PUBLISH in a log entry from below format level 6. No client receives it.
    record ReceiverCount(Bytes channel, boolean isSharded) implements Reply {}

    static Reply of(long value) {
        return new Int(value);
    }

    static Reply oneIf(boolean condition) {
        return condition ? ONE : ZERO;
    }

    static Reply bulk(byte @Nullable [] bytes) {
        return bytes == null ? NULL : new Bulk(bytes);
    }

    static Reply bulk(String text) {
        return new Bulk(Bytes.latin1(text));
    }

    static Reply array(Reply... items) {
        return new Array(List.of(items));
    }

    private static String oneLine(String text) {
        return text.replace('\r', ' ').replace('\n', ' ');
    }
}
