package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.DocumentOutcome;

/// A durable change of a document.
record ChangedDocumentJson(long revision, DocumentOutcome.Effect effect) {}
