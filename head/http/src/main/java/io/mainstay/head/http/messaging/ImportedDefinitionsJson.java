package io.mainstay.head.http.messaging;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The result of importing a definitions file.
record ImportedDefinitionsJson(
        int items, List<String> leftOut, List<String> refused, @Nullable List<String> closed) {}
