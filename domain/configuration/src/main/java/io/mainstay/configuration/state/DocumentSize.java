package io.mainstay.configuration.state;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.GrayRule;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// Estimates the heap of a version. Replicas evict and reject by it, so a change needs a format level.
public final class DocumentSize {
    private static final int VERSION_OVERHEAD = 600;
    private static final int GRAY_TERM_OVERHEAD = 120;

    private DocumentSize() {}

    static long of(DocumentDraft draft) {
        return of(draft.key(), draft.content(), draft.metadata(), draft.gray());
    }

    public static long of(@Nullable Document version) {
        return version == null
                ? 0
                : of(version.key(), version.content(), version.metadata(), version.gray());
    }

    private static long of(
            DocumentKey key,
            DocumentContent content,
            DocumentMetadata metadata,
            @Nullable GrayRule gray) {
        long bytes =
                VERSION_OVERHEAD
                        + ofStrings(key.namespace(), key.group(), key.name())
                        + content.size();
        bytes +=
                ofStrings(
                        metadata.type(),
                        metadata.description(),
                        metadata.application(),
                        metadata.tags(),
                        metadata.encryptedDataKey());
        if (gray != null) {
            for (String address : gray.addresses()) {
                bytes += GRAY_TERM_OVERHEAD + ofStrings(address);
            }
            for (Map.Entry<String, String> label : gray.labels().entrySet()) {
                bytes += GRAY_TERM_OVERHEAD + ofStrings(label.getKey(), label.getValue());
            }
        }
        return bytes;
    }

    private static long ofStrings(String... strings) {
        long chars = 0;
        for (String string : strings) {
            chars += string.length();
        }
        return chars * Character.BYTES;
    }
}
