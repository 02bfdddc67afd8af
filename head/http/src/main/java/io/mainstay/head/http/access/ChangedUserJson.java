package io.mainstay.head.http.access;

import org.jspecify.annotations.Nullable;

/// A user that was changed.
record ChangedUserJson(String name, @Nullable String password, long revision) {}
