package io.mainstay.head.http.documents;

import java.util.List;

/// The documents of an import as `GROUP/name`, by their outcome.
record ImportedDocumentsJson(
        List<String> created, List<String> updated, List<String> unchanged, List<String> skipped) {}
