package io.mainstay.common.codec;

import io.mainstay.common.Result;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/// The condition of a write to one resource. It is a part of the command, and the state machine checks it,
/// so that no concurrent change is lost.
///
/// A version is a digest of the resource's encoding. It needs no stored field, and is the same on every replica.
public sealed interface WriteCondition {

    WriteCondition ALWAYS = new Always();

    @Tag(0)
    record Always() implements WriteCondition {}

    /// Creates the resource, but never replaces it.
    @Tag(1)
    record IfAbsent() implements WriteCondition {}

    /// Changes the resource only if it still has this [version][#versionOf].
    @Tag(2)
    record IfVersion(long version) implements WriteCondition {}

    /// Changes the resource in any version, but never creates it.
    @Tag(3)
    record IfPresent() implements WriteCondition {}

    /// The reasons why a condition does not hold.
    enum Failure implements Result.Reason {
        EXISTS("exists"),
        CHANGED("changed");

        private final String code;

        Failure(String code) {
            this.code = code;
        }

        @Override
        public Result.Kind kind() {
            return Result.Kind.CONFLICT;
        }

        @Override
        public String code() {
            return code;
        }
    }

    static <V> long versionOf(Codec<V> codec, V resource) {
        return versionOf(codec.encode(resource));
    }

    /// Returns the version of a resource that is already encoded, and consumes the buffer.
    static long versionOf(ByteBuffer encoded) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(encoded);
            return ByteBuffer.wrap(digest.digest()).getLong();
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /// Returns the rejection of the write, or `null` if the condition holds.
    ///
    /// @param current `null` if the resource does not exist
    /// @param description names the resource, such as `job 'nightly'`
    default <V, T> Result.@Nullable Rejected<T> check(
            Codec<V> codec, @Nullable V current, String description) {
        return holds(current == null ? null : versionOf(codec, current))
                ? null
                : rejection(description);
    }

    /// @param current the version of the resource; `null` if it does not exist
    default boolean holds(@Nullable Long current) {
        return switch (this) {
            case Always _ -> true;
            case IfAbsent _ -> current == null;
            case IfPresent _ -> current != null;
            case IfVersion(long version) -> current != null && current == version;
        };
    }

    /// Returns the result of a write whose condition does not hold.
    ///
    /// @param description names the resource, such as `job 'nightly'`
    default <T> Result.Rejected<T> rejection(String description) {
        return this instanceof IfAbsent
                ? new Result.Rejected<>(Failure.EXISTS, description + " already exists")
                : new Result.Rejected<>(
                        Failure.CHANGED, description + " was changed or deleted meanwhile");
    }
}
