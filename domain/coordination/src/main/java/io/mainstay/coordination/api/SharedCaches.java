package io.mainstay.coordination.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Caches of expensive string values, shared by all processes. One client loads a missing key while
/// the others wait. An entry lives for 90 to 100 % of its TTL, so that entries loaded together do
/// not expire together.
///
/// Thread-safe; no call blocks.
public interface SharedCaches {

    /// Max size of a value, in UTF-8.
    int MAX_VALUE_BYTES = 512 << 10;

    long MAX_TTL_MS = 30L * 86_400_000;

    /// A lookup of one key.
    ///
    /// @param ttlMs the TTL that the value will have if this caller loads it
    /// @param loadMs the load timeout, after which another client may try
    /// @param waitMs the max time to wait for another client's load
    record LookupRequest(String cache, String key, long ttlMs, long loadMs, long waitMs) {}

    sealed interface LookupResult {

        /// @param value `null` if the loader found that the key has no value
        record Hit(@Nullable String value) implements LookupResult {

            /// Returns the version for [SharedCaches#putIf].
            public long version() {
                return value == null ? 0 : WriteCondition.versionOf(FieldCodec.TEXT, value);
            }
        }

        /// The key is not cached. The caller must load it and then call [#put] or [#release].
        ///
        /// @param token identifies this load
        record Miss(long token) implements LookupResult {}

        /// Another client is loading the value, and the caller's wait timed out.
        record Busy() implements LookupResult {}

        /// The key is not cached, and its znode would exceed the quota of the namespace.
        record QuotaExceeded() implements LookupResult {}

        /// @param reason the error message
        record Unavailable(String reason) implements LookupResult {}
    }

    /// Returns the cached value, or assigns the load to the caller.
    void lookup(LookupRequest request, Consumer<LookupResult> done);

    /// Returns the cached value, or `null` on a miss. Does not assign a load.
    LookupResult.@Nullable Hit peek(String cache, String key);

    /// Stores a value.
    ///
    /// @param token the token from [LookupResult.Miss], or 0 to overwrite unconditionally
    /// @param done receives whether the value was stored; false if the key was removed since the
    ///     lookup or the load took too long
    void put(
            String cache,
            String key,
            long token,
            @Nullable String value,
            long ttlMs,
            Consumer<Boolean> done);

    /// Like [#put], if the condition holds for the cached value. An expired or loading key is absent.
    ///
    /// @param done receives a [WriteCondition.Failure], or else whether the value was stored
    void putIf(
            WriteCondition condition,
            String cache,
            String key,
            long token,
            @Nullable String value,
            long ttlMs,
            Consumer<Result<Boolean>> done);

    /// Abandons a failed load, so that the next client can try.
    void release(String cache, String key, long token, Consumer<Boolean> done);

    /// Invalidates a key. A load that is in progress cannot store its value either.
    ///
    /// @param done receives true if no stale value can reappear, false if that cannot be confirmed
    ///     now
    void remove(String cache, String key, Consumer<Boolean> done);

    /// Returns the number of keys per cache, including expired ones.
    Map<String, Integer> sizes();

    /// Returns the keys of a cache, including expired ones.
    List<String> keys(String cache);

    KeyStatus status(String cache, String key);

    /// @param expiresAtMs the end of the value's lifetime or of the load
    record KeyStatus(State state, long expiresAtMs) {
        public enum State {
            CACHED,
            LOADING,
            /// Also the state of a key that was removed or never stored.
            EXPIRED
        }
    }
}
