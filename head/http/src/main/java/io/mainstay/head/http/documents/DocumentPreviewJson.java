package io.mainstay.head.http.documents;

import org.jspecify.annotations.Nullable;

/// The result of checking a draft without publishing it.
///
/// @param revision that of the version that the draft would replace; 0 if there is none
record DocumentPreviewJson(
        long revision, String syntax, @Nullable SyntaxProblemJson problem, DocumentDiffJson diff) {}
