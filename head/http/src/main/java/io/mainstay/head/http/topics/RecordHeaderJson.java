package io.mainstay.head.http.topics;

import com.fasterxml.jackson.annotation.JsonInclude;

import org.jspecify.annotations.Nullable;

/// A header of a record.
record RecordHeaderJson(
        String name,
        @JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String value,
        String encoding) {}
