package io.mainstay.configuration.view;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.GrayRule;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The current and the past versions of one document.
///
/// @param current in matching order: the gray versions, then the main version
/// @param past in the order in which they were retired
/// @param createdMs the Unix time since which the document has had a current version
/// @param lastChange the revision of the latest change
public record DocumentEntry(
        DocumentKey key,
        List<Document> current,
        List<Retired> past,
        long createdMs,
        long lastChange) {
    /// The slot of the main version. That of a gray version is its name.
    public static final String MAIN = "";

    private static final Comparator<Document> MATCHING_ORDER =
            Comparator.comparingInt(DocumentEntry::rank)
                    .thenComparing(version -> slotOf(version.gray()));

    /// @param sequence orders the past versions of all documents by their retirement
    public record Retired(long sequence, Document version) {}

    public static DocumentEntry empty(DocumentKey key) {
        return new DocumentEntry(key, List.of(), List.of(), 0, 0);
    }

    public static String slotOf(@Nullable GrayRule rule) {
        return rule == null ? MAIN : rule.name();
    }

    private static int rank(Document version) {
        GrayRule rule = version.gray();
        if (rule == null) {
            return 2;
        }
        return rule.addresses().isEmpty() ? 1 : 0;
    }

    public boolean exists() {
        return !current.isEmpty();
    }

    public @Nullable Document inSlot(String slot) {
        for (Document version : current) {
            if (slotOf(version.gray()).equals(slot)) {
                return version;
            }
        }
        return null;
    }

    public @Nullable Document resolve(DocumentClient client) {
        for (Document version : current) {
            GrayRule rule = version.gray();
            if (rule == null || rule.matches(client)) {
                return version;
            }
        }
        return null;
    }

    public List<Document> grayVersions() {
        return current.stream().filter(version -> version.gray() != null).toList();
    }

    /// Returns all versions, newest first.
    public List<Document> history() {
        return Stream.concat(current.stream(), past.stream().map(Retired::version))
                .sorted(Comparator.comparingLong(Document::revision).reversed())
                .toList();
    }

    /// Returns an entry in which the version has replaced the one in its slot; a removal empties the slot.
    public DocumentEntry with(Document version, List<Retired> newPast) {
        List<Document> versions = new ArrayList<>(current);
        versions.removeIf(other -> slotOf(other.gray()).equals(slotOf(version.gray())));
        if (version.operation() != Document.Operation.REMOVE) {
            versions.add(version);
            versions.sort(MATCHING_ORDER);
        }
        return new DocumentEntry(
                key,
                List.copyOf(versions),
                List.copyOf(newPast),
                exists() ? createdMs : version.timeMs(),
                version.revision());
    }

    public DocumentEntry withoutOldest() {
        return new DocumentEntry(
                key, current, List.copyOf(past.subList(1, past.size())), createdMs, lastChange);
    }
}
