package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentContent;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A unified diff of two contents.
///
/// @param from the revision of the old content; 0 if there is none
record DocumentDiffJson(long from, List<String> lines) {

    static DocumentDiffJson of(@Nullable Document before, DocumentContent after) {
        return new DocumentDiffJson(
                before == null ? 0 : before.revision(),
                UnifiedDiff.between(before == null ? "" : before.content().text(), after.text()));
    }
}
