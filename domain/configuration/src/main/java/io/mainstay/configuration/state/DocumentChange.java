package io.mainstay.configuration.state;

import io.mainstay.access.api.Quota;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.Document.Operation;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.DocumentWrite.Effect;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.configuration.command.StorageBounds;
import io.mainstay.configuration.view.DocumentEntry;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Applies one command to the versions of documents. All checks precede the first write, so a rejected
/// command changes nothing.
record DocumentChange(
        DocumentTable table, long timeMs, DocumentAuthor author, StorageBounds bounds) {

    Result<DocumentWrite> publish(
            List<DocumentDraft> drafts, boolean skipConflicts, List<Documents.Removal> removals) {
        List<DocumentDraft> writes = new ArrayList<>();
        List<Effect> effects = new ArrayList<>();
        long revision = 0;
        for (DocumentDraft given : drafts) {
            DocumentDraft draft = withInheritedMetadata(given);
            Document current = replacedBy(draft);
            Effect effect = effectOf(draft, current);
            if (effect == Effect.SKIPPED && !skipConflicts) {
                return conflict(draft.key(), current);
            }
            if (effect == Effect.CREATED || effect == Effect.UPDATED) {
                writes.add(draft);
            }
            effects.add(effect);
            revision = Math.max(revision, revisionOf(current));
        }
        List<Document> removed = new ArrayList<>();
        for (Documents.Removal removal : removals) {
            DocumentEntry entry = table.entry(removal.key());
            Document main = entry.inSlot(DocumentEntry.MAIN);
            if (!holds(removal.precondition(), main)) {
                return conflict(removal.key(), main);
            }
            removed.addAll(entry.current());
            effects.add(entry.exists() ? Effect.REMOVED : Effect.UNCHANGED);
        }
        String exceeded = checkLimits(writes, removed);
        if (exceeded != null) {
            return new Result.Rejected<>(Result.Kind.LIMIT, exceeded);
        }
        for (Document version : removed) {
            revision = writeRemoval(version);
        }
        for (DocumentDraft draft : writes) {
            revision =
                    write(draft, replacedBy(draft) == null ? Operation.CREATE : Operation.UPDATE);
        }
        return new Result.Applied<>(new DocumentWrite(revision, List.copyOf(effects)));
    }

    Result<DocumentWrite> remove(DocumentKey key, Precondition precondition) {
        DocumentEntry entry = table.entry(key);
        Document main = entry.inSlot(DocumentEntry.MAIN);
        if (!holds(precondition, main)) {
            return conflict(key, main);
        }
        long revision = 0;
        for (Document version : entry.current()) {
            revision = writeRemoval(version);
        }
        return new Result.Applied<>(
                DocumentWrite.of(revision, entry.exists() ? Effect.REMOVED : Effect.UNCHANGED));
    }

    Result<DocumentWrite> rollback(DocumentKey key, long revision, Precondition precondition) {
        Document source =
                table.entry(key).history().stream()
                        .filter(version -> version.revision() == revision)
                        .findFirst()
                        .orElse(null);
        if (source == null) {
            return new Result.Rejected<>(
                    Result.Kind.NOT_FOUND,
                    "Revision %d is not in the history of document %s".formatted(revision, key));
        }
        DocumentDraft draft = mainDraftOf(source).withPrecondition(precondition);
        Document current = replacedBy(draft);
        Effect effect = effectOf(draft, current);
        if (effect == Effect.SKIPPED) {
            return conflict(key, current);
        }
        if (effect == Effect.UNCHANGED) {
            return new Result.Applied<>(DocumentWrite.of(revisionOf(current), effect));
        }
        String exceeded = checkLimits(List.of(draft), List.of());
        return exceeded != null
                ? new Result.Rejected<>(Result.Kind.LIMIT, exceeded)
                : new Result.Applied<>(DocumentWrite.of(write(draft, Operation.ROLLBACK), effect));
    }

    Result<DocumentWrite> endGray(DocumentKey key, String name, long ifRevision) {
        Document gray = grayVersion(key, name);
        if (ifRevision != 0 && ifRevision != revisionOf(gray)) {
            return conflict(key, gray);
        }
        return gray == null
                ? new Result.Applied<>(DocumentWrite.of(0, Effect.UNCHANGED))
                : new Result.Applied<>(DocumentWrite.of(writeRemoval(gray), Effect.REMOVED));
    }

    Result<DocumentWrite> promoteGray(DocumentKey key, String name, Precondition precondition) {
        Document gray = grayVersion(key, name);
        if (gray == null) {
            return new Result.Rejected<>(
                    Result.Kind.NOT_FOUND,
                    "Document %s has no gray version '%s'".formatted(key, name));
        }
        DocumentDraft draft = mainDraftOf(gray);
        Document main = replacedBy(draft);
        Document newer = revisionOf(main) > gray.revision() ? main : gray;
        if (!holds(precondition, newer)) {
            return conflict(key, newer);
        }
        Effect effect = main == null ? Effect.CREATED : Effect.UPDATED;
        writeRemoval(gray);
        return new Result.Applied<>(DocumentWrite.of(write(draft, Operation.PROMOTE), effect));
    }

    private @Nullable Document grayVersion(DocumentKey key, String name) {
        return name.equals(DocumentEntry.MAIN) ? null : table.entry(key).inSlot(name);
    }

    private @Nullable Document replacedBy(DocumentDraft draft) {
        return table.entry(draft.key()).inSlot(DocumentEntry.slotOf(draft.gray()));
    }

    /// A new gray version inherits from the main version.
    private DocumentDraft withInheritedMetadata(DocumentDraft draft) {
        if (!draft.inheritsMetadata()) {
            return draft;
        }
        Document replaced = replacedBy(draft);
        Document source = replaced != null ? replaced : replacedBy(draft.withGray(null));
        return source == null
                ? draft
                : new DocumentDraft(
                        draft.key(),
                        draft.content(),
                        draft.metadata().inherit(source.metadata()),
                        false,
                        draft.gray(),
                        draft.precondition());
    }

    /// Returns an error message if the writes together exceed a limit.
    private @Nullable String checkLimits(List<DocumentDraft> writes, List<Document> removed) {
        long growth = -removed.stream().mapToLong(DocumentSize::of).sum();
        Set<DocumentKey> newKeys = new HashSet<>();
        Map<String, Integer> newByNamespace = new HashMap<>();
        removed.stream()
                .map(Document::key)
                .distinct()
                .forEach(key -> newByNamespace.merge(key.namespace(), -1, Integer::sum));
        Map<DocumentKey, Integer> newGrays = new HashMap<>();
        for (DocumentDraft draft : writes) {
            DocumentKey key = draft.key();
            DocumentEntry entry = table.entry(key);
            Document replaced = replacedBy(draft);
            growth += DocumentSize.of(draft) - DocumentSize.of(replaced);
            if (replaced == null
                    && draft.gray() != null
                    && entry.grayVersions().size() + newGrays.merge(key, 1, Integer::sum)
                            > DocumentLimits.MAX_GRAY_VERSIONS) {
                return "Too many gray versions of document %s (allowed: %d)"
                        .formatted(key, DocumentLimits.MAX_GRAY_VERSIONS);
            }
            Long quota = bounds.quotas().get(key.namespace());
            if (quota != null
                    && !entry.exists()
                    && newKeys.add(key)
                    && table.count(key.namespace())
                                    + newByNamespace.merge(key.namespace(), 1, Integer::sum)
                            > quota) {
                return Quota.DOCUMENTS.exceededMessage(key.namespace(), quota);
            }
        }
        long total = table.view().bytes() + growth;
        return growth > 0 && total > bounds.maxBytes()
                ? "Write rejected: documents would take %d bytes, above the %d that documents.max-bytes and memory.state-bytes allow"
                        .formatted(total, bounds.maxBytes())
                : null;
    }

    private long writeRemoval(Document version) {
        return write(mainDraftOf(version).withGray(version.gray()), Operation.REMOVE);
    }

    private long write(DocumentDraft draft, Operation operation) {
        long revision = table.nextRevision();
        // All versions share the entry's key object.
        DocumentKey key = table.entry(draft.key()).key();
        table.put(
                new Document(
                        key,
                        draft.content(),
                        draft.metadata(),
                        revision,
                        timeMs,
                        author,
                        operation,
                        draft.gray()),
                bounds);
        return revision;
    }

    private static DocumentDraft mainDraftOf(Document version) {
        return DocumentDraft.of(version.key(), version.content(), version.metadata());
    }

    private static Effect effectOf(DocumentDraft draft, @Nullable Document current) {
        if (!holds(draft.precondition(), current)) {
            return Effect.SKIPPED;
        }
        if (current == null) {
            return Effect.CREATED;
        }
        boolean isEqual =
                current.content().equals(draft.content())
                        && current.metadata().equals(draft.metadata())
                        && Objects.equals(current.gray(), draft.gray());
        return isEqual ? Effect.UNCHANGED : Effect.UPDATED;
    }

    private static boolean holds(Precondition precondition, @Nullable Document current) {
        return switch (precondition) {
            case Precondition.None _ -> true;
            case Precondition.Revision(long revision) -> revisionOf(current) == revision;
            case Precondition.Md5OrAbsent(String md5) ->
                    current == null || current.md5().equals(md5);
        };
    }

    private static long revisionOf(@Nullable Document version) {
        return version == null ? 0 : version.revision();
    }

    private static Result.Rejected<DocumentWrite> conflict(
            DocumentKey key, @Nullable Document current) {
        return new Result.Rejected<>(
                Result.Kind.CONFLICT,
                "Document %s is not at the expected version: %s"
                        .formatted(
                                key,
                                current == null
                                        ? "it does not exist"
                                        : "it exists with revision " + current.revision()));
    }
}
