package io.mainstay.head.http.documents;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The current versions of a document, with their contents.
record DocumentDetailsJson(@Nullable DocumentVersionJson main, List<DocumentVersionJson> gray) {}
