package io.mainstay.head.config.spring;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.GitLayout;
import io.mainstay.head.config.ConfigRequestException;

import org.jspecify.annotations.Nullable;

/// Parses layouts, and keeps the last one: most requests are for one label. Thread-safe.
final class GitLayoutCache {

    private record Parsed(DocumentKey key, long revision, GitLayout layout) {}

    private volatile @Nullable Parsed last;

    GitLayout of(Document document) {
        if (last instanceof Parsed(DocumentKey key, long revision, GitLayout layout)
                && key.equals(document.key())
                && revision == document.revision()) {
            return layout;
        }
        try {
            GitLayout layout = GitLayout.parse(document.content());
            last = new Parsed(document.key(), document.revision(), layout);
            return layout;
        } catch (IllegalArgumentException malformed) {
            throw new ConfigRequestException(
                    500,
                    "Cannot read document '%s': %s"
                            .formatted(GitLayout.DOCUMENT, malformed.getMessage()));
        }
    }
}
