package io.mainstay.messaging.message;

import java.util.Arrays;

/// The [FieldTable] value types that have no JDK equivalent.
public sealed interface FieldValue {

    /// @param value 0 to 255
    record UnsignedByte(int value) implements FieldValue {}

    /// @param value 0 to 65,535
    record UnsignedShort(int value) implements FieldValue {}

    /// @param value 0 to 4,294,967,295
    record UnsignedInt(long value) implements FieldValue {}

    /// @param seconds Unix time
    record Timestamp(long seconds) implements FieldValue {}

    record Void() implements FieldValue {
        public static final Void VOID = new Void();
    }

    /// A byte array, or a long string that is not valid UTF-8.
    record Bytes(byte[] value) implements FieldValue {
        @Override
        public boolean equals(Object other) {
            return other instanceof Bytes(byte[] otherValue) && Arrays.equals(value, otherValue);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(value);
        }
    }
}
