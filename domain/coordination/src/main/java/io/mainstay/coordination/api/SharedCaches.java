package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.Consumer;

/// Texts that are costly to make, shared by all processes: one makes a text, the others wait for it. Each lasts 90 to 100 % of its time, so that what was made together is not missing
/// together. Thread-safe; nothing blocks.
public interface SharedCaches {

    /// Of a text, in UTF-8.
    int MAX_VALUE_BYTES = 512 << 10;

    long MAX_TTL_MS = 30L * 86_400_000;

    /// What is asked for.
    ///
    /// @param ttlMs how long the text will last, for who makes it
    /// @param loadMs how long making it may take; then somebody else may try
    /// @param waitMs for somebody who makes it, at most
    record LookupRequest(String cache, String key, long ttlMs, long loadMs, long waitMs) {}

    sealed interface LookupResult {

        /// @param value `null`: somebody found out that there is none
        record Hit(@Nullable String value) implements LookupResult {}

        /// Nobody has it. The caller makes it, and tells it by [#put] or [#release].
        ///
        /// @param token of this task
        record Miss(long token) implements LookupResult {}

        /// Somebody else makes it, and has taken longer than the caller would wait.
        record Busy() implements LookupResult {}

        /// @param reason a sentence
        record Unavailable(String reason) implements LookupResult {}
    }

    /// Finds a text, or makes it the caller's task to make it.
    void lookup(LookupRequest request, Consumer<LookupResult> done);

    /// What is there now, without a task for anybody; `null` if nothing is.
    LookupResult.@Nullable Hit peek(String cache, String key);

    /// Keeps a text.
    ///
    /// @param token of [LookupResult.Miss]; 0: of nobody, who says what it is from now on
    /// @param done whether it is kept: not if it was removed since, or took too long
    void put(
            String cache,
            String key,
            long token,
            @Nullable String value,
            long ttlMs,
            Consumer<Boolean> done);

    /// It could not be made: the next one may try.
    void release(String cache, String key, long token, Consumer<Boolean> done);

    /// The text is no longer right: who makes it at this moment may not keep it either.
    ///
    /// @param done whether nothing old can come back: not if that cannot be known now
    void remove(String cache, String key, Consumer<Boolean> done);

    /// How many keys each has, with those whose time is over.
    Map<String, Integer> sizes();
}
