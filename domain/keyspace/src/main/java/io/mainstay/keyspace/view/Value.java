package io.mainstay.keyspace.view;

import io.mainstay.common.collection.Weighted;

/// The value of a key.
public sealed interface Value extends Weighted
        permits StringValue, ListValue, HashValue, SetValue, SortedSetValue, StreamValue {

    /// Returns the name that TYPE replies with.
    String typeName();

    /// Returns the number of elements, or of bytes in a string.
    int size();

    /// Returns whether the key continues to exist with a size of 0.
    default boolean mayBeEmpty() {
        return false;
    }
}
