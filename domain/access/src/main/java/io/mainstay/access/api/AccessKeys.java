package io.mainstay.access.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;

/// Manages the [access keys][AccessKey] of users. Removing a user removes its keys. Thread-safe and
/// non-blocking.
public interface AccessKeys {

    /// A key with its user, both of one revision.
    record Credential(AccessKey key, Principal principal) {}

    /// Returns all keys, sorted by id.
    List<AccessKey> all();

    @Nullable Credential find(String id);

    /// Creates a key or replaces its secret. Rejected if another user has a key with this id.
    default void put(String id, String user, String secret, Consumer<Result<Long>> done) {
        putIf(WriteCondition.ALWAYS, id, user, secret, done);
    }

    /// Like [#put], if the condition holds for the key's [version][AccessVersions].
    void putIf(
            WriteCondition condition,
            String id,
            String user,
            String secret,
            Consumer<Result<Long>> done);

    void remove(String id, Consumer<Result<Long>> done);
}
