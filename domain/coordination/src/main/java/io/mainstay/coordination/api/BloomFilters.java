package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/// Sets of keys that take little room (Bloom filters): of a key that was added they say so always, and of one that was not they say the contrary in 99 of 100 cases. Who asks
/// first spares a database the questions for what it never had. Thread-safe; nothing blocks.
public interface BloomFilters {

    /// Keys that a filter may be made for: 6 MB of memory.
    int MAX_EXPECTED_KEYS = 5_000_000;

    /// Keys of one call.
    int MAX_KEYS_PER_CALL = 10_000;

    /// Adds keys, and makes the filter with the first of them.
    ///
    /// @param expected how many keys there will be; with more the filter says "perhaps" more often. Counts with the first call only
    /// @param done gets how often something was added; `null`: it cannot be done now, or there are too many filters
    void add(String filter, int expected, Collection<String> keys, Consumer<@Nullable Long> done);

    /// @param done gets whether it was there; `null`: it cannot be done now
    void remove(String filter, Consumer<@Nullable Boolean> done);

    /// Whether the key may have been added. Nothing was added to a filter that is not there.
    boolean mightContain(String filter, String key);

    /// How often something was added to each.
    Map<String, Long> addCounts();
}
