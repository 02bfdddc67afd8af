package io.mainstay.configuration.api;

import io.mainstay.common.memory.HeapLimit;

/// The built-in limits of documents. Those of the total size are settings.
public final class DocumentLimits {
    public static final int MAX_CONTENT_BYTES = 1 << 20;
    public static final int MAX_NAME_CHARS = 256;
    public static final int MAX_GROUP_CHARS = 128;

    /// For each field of [DocumentMetadata] and [NamespaceTitle], and each label of a [GrayRule].
    public static final int MAX_FIELD_CHARS = 1024;

    public static final int MAX_BATCH_DOCUMENTS = 10_000;

    /// Only the node that receives the request enforces it.
    public static final int MAX_BATCH_BYTES = HeapLimit.DOCUMENT_IMPORT.intValue();

    /// For each document. The state machine enforces it, so a change needs a format level.
    public static final int MAX_GRAY_VERSIONS = 10;

    /// For the addresses of a [GrayRule], and for its labels.
    public static final int MAX_GRAY_TERMS = 256;

    public static final int MAX_KEYS_PER_LISTENER = 20_000;

    private DocumentLimits() {}
}
