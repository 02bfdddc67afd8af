package io.mainstay.head.http.documents;

import org.jspecify.annotations.Nullable;

/// The result of checking a draft without publishing it.
///
/// @param revision that of the version that the draft would replace; 0 if there is none
/// @param gray the rule of the gray version that the draft would replace
record DocumentPreviewJson(
        long revision,
        String syntax,
        @Nullable SyntaxProblemJson problem,
        DocumentDiffJson diff,
        @Nullable GrayRuleJson gray) {}
