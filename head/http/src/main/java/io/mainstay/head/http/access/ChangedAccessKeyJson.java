package io.mainstay.head.http.access;

import org.jspecify.annotations.Nullable;

/// An access key that was just created or changed.
///
/// @param secret present only if the node generated it. It cannot be read again
record ChangedAccessKeyJson(String id, String user, @Nullable String secret, long revision) {}
