package io.mainstay.configuration.api;

import io.mainstay.common.NumberedEnum;

import org.jspecify.annotations.Nullable;

/// One immutable version of a document, current or from its history.
///
/// @param content for a removal, the content that was removed
/// @param revision unique and increasing across all documents; starts at 1
/// @param timeMs the Unix time of the change
/// @param gray the rule of a gray version; `null` for the main version
public record Document(
        DocumentKey key,
        DocumentContent content,
        DocumentMetadata metadata,
        long revision,
        long timeMs,
        DocumentAuthor author,
        Operation operation,
        @Nullable GrayRule gray) {

    /// The change that made a version.
    public enum Operation implements NumberedEnum {
        CREATE(1),
        UPDATE(2),
        /// The document was removed, or a gray release was ended. Only in the history.
        REMOVE(3),
        ROLLBACK(4),
        /// A gray version became the main version.
        PROMOTE(5);

        private final int number;

        Operation(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    public String md5() {
        return content.md5();
    }
}
