package io.mainstay.coordination.api;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;

/// Replicated Bloom filters, with no false negatives and 1 % false positives. A client that checks
/// a filter first saves database queries for keys that never existed.
///
/// Thread-safe; no call blocks.
public interface BloomFilters {

    /// Max expected keys of one filter, which then takes 6 MB of memory.
    int MAX_EXPECTED_KEYS = 5_000_000;

    int MAX_KEYS_PER_CALL = 10_000;

    /// Adds keys, and creates the filter if it does not exist.
    ///
    /// @param expected the expected number of keys; more keys raise the false positive rate. Used
    ///     only when the filter is created
    /// @param done receives the total number of additions, or `null` if the tree is unavailable or
    ///     there are too many filters
    void add(String filter, int expected, Collection<String> keys, Consumer<@Nullable Long> done);

    /// @param done receives whether the filter existed, or `null` if the tree is unavailable
    void remove(String filter, Consumer<@Nullable Boolean> done);

    /// Returns whether the key may have been added. Returns false if the filter does not exist.
    boolean mightContain(String filter, String key);

    /// Returns the total number of additions per filter.
    Map<String, Long> addCounts();
}
