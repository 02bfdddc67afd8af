package io.mainstay.head.http.documents;

/// A namespace that has documents or a title.
record DocumentNamespaceJson(String namespace, String title, String description, int documents) {}
