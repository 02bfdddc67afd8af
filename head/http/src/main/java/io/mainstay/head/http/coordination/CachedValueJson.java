package io.mainstay.head.http.coordination;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

/// A cached value.
///
/// @param value `null` if the absence of a value is cached
record CachedValueJson(@JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String value) {}
