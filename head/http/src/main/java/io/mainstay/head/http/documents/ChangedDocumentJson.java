package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.DocumentWrite;

/// A durable change of a document.
record ChangedDocumentJson(long revision, DocumentWrite.Effect effect) {}
