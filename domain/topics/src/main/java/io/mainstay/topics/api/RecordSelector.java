package io.mainstay.topics.api;

import org.jspecify.annotations.Nullable;

/// Selects records by their content, and limits how much of each is returned.
///
/// @param key the key that a record must have; `null` for any
/// @param text must occur in the key, the value or a header, ignoring ASCII case; empty for any
/// @param maxFieldBytes keys, values and header values are truncated to this length
public record RecordSelector(
        byte @Nullable [] key, String text, int maxFieldBytes, int maxHeaders) {}
