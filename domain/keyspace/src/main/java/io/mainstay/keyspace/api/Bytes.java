package io.mainstay.keyspace.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// A byte string that compares by content, for use as a map key. Arguments and stored values are
/// bare arrays, which saves an object each. No array is modified once it is shared.
public record Bytes(byte[] array) implements Comparable<Bytes> {

    /// Encodes each character as one byte.
    public static byte[] latin1(String text) {
        return text.getBytes(ISO_8859_1);
    }

    /// Decodes each byte as one character.
    public static String latin1(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Bytes that && Arrays.equals(array, that.array);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(array);
    }

    @Override
    public String toString() {
        return latin1(array);
    }
}
