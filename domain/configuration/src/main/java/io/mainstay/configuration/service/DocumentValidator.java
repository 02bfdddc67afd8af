package io.mainstay.configuration.service;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.command.DocumentCommand.EndGray;
import io.mainstay.configuration.command.DocumentCommand.PromoteGray;
import io.mainstay.configuration.command.DocumentCommand.Publish;
import io.mainstay.configuration.command.DocumentCommand.PutTitle;
import io.mainstay.configuration.command.DocumentCommand.Remove;
import io.mainstay.configuration.command.DocumentCommand.RemoveNamespace;
import io.mainstay.configuration.command.DocumentCommand.Rollback;
import io.mainstay.configuration.command.DocumentCommand.SkipRevisions;
import io.mainstay.configuration.view.DocumentEntry;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks a command before it is proposed. Each method returns the rejection, or `null` for valid input.
final class DocumentValidator {
    private DocumentValidator() {}

    static Result.@Nullable Rejected<DocumentWrite> check(DocumentCommand command) {
        return switch (command) {
            case Publish publish -> checkBatch(publish.drafts());
            case DocumentCommand.Replace replace ->
                    first(checkBatch(replace.drafts()), checkRemovals(replace));
            case Remove remove -> checkTarget(remove.key(), "", remove.precondition());
            case Rollback rollback -> checkTarget(rollback.key(), "", rollback.precondition());
            case EndGray end -> checkTarget(end.key(), end.grayName(), Precondition.NONE);
            case PromoteGray promote ->
                    checkTarget(promote.key(), promote.grayName(), promote.precondition());
            case PutTitle(var title) ->
                    first(
                            checkNamespace(title.namespace()),
                            checkLength("title", title.title()),
                            checkLength("description", title.description()));
            case RemoveNamespace(var namespace) -> checkNamespace(namespace);
            case DocumentCommand.SeparateNacosDefault(var title, var description, _) ->
                    first(checkLength("title", title), checkLength("description", description));
            case SkipRevisions _,
                    DocumentCommand.RecordNacosAliasUse _,
                    DocumentCommand.ReserveNacosDefault _ ->
                    null;
        };
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkBatch(List<DocumentDraft> drafts) {
        long bytes = 0;
        Set<Map.Entry<DocumentKey, String>> slots = new HashSet<>();
        for (DocumentDraft draft : drafts) {
            Result.Rejected<DocumentWrite> rejected = checkDraft(draft);
            if (rejected != null) {
                return rejected;
            }
            if (!slots.add(Map.entry(draft.key(), DocumentEntry.slotOf(draft.gray())))) {
                return invalid("Document %s is in the batch twice".formatted(draft.key()));
            }
            bytes += draft.content().size();
            if (slots.size() > DocumentLimits.MAX_BATCH_DOCUMENTS
                    || bytes > DocumentLimits.MAX_BATCH_BYTES) {
                return batchTooLarge();
            }
        }
        return null;
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkRemovals(
            DocumentCommand.Replace replace) {
        Set<DocumentKey> keys = new HashSet<>();
        replace.drafts().forEach(draft -> keys.add(draft.key()));
        for (Documents.Removal removal : replace.removals()) {
            Result.Rejected<DocumentWrite> rejected =
                    keys.add(removal.key())
                            ? checkTarget(removal.key(), "", removal.precondition())
                            : invalid("Document %s is in the batch twice".formatted(removal.key()));
            if (rejected != null) {
                return rejected;
            }
        }
        return null;
    }

    static Result.Rejected<DocumentWrite> batchTooLarge() {
        return new Result.Rejected<>(
                Result.Kind.LIMIT,
                "Batch too large (allowed: %d documents, %d bytes); split it"
                        .formatted(
                                DocumentLimits.MAX_BATCH_DOCUMENTS,
                                DocumentLimits.MAX_BATCH_BYTES));
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkDraft(DocumentDraft draft) {
        DocumentMetadata metadata = draft.metadata();
        return first(
                checkTarget(draft.key(), "", draft.precondition()),
                checkContent(draft.key(), draft.content()),
                checkLength("type", metadata.type()),
                checkLength("description", metadata.description()),
                checkLength("application", metadata.application()),
                checkLength("tags", metadata.tags()),
                checkLength("encryptedDataKey", metadata.encryptedDataKey()),
                checkGray(draft.gray()));
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkContent(
            DocumentKey key, DocumentContent content) {
        if (content.size() > DocumentLimits.MAX_CONTENT_BYTES) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "Document %s is too large: %d bytes (allowed: %d)"
                            .formatted(key, content.size(), DocumentLimits.MAX_CONTENT_BYTES));
        }
        return content.isUtf8()
                ? null
                : invalid(
                        "Document %s is not valid UTF-8; convert it, for example with 'iconv -f GBK -t UTF-8'"
                                .formatted(key));
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkGray(@Nullable GrayRule rule) {
        if (rule == null) {
            return null;
        }
        Result.Rejected<DocumentWrite> rejected = invalid(rule.validate());
        for (Map.Entry<String, String> label : rule.labels().entrySet()) {
            rejected = first(rejected, checkLength("label", label.getKey() + label.getValue()));
        }
        for (String address : rule.addresses()) {
            if (rejected == null) {
                rejected = first(checkLength("address", address), checkAddress(address));
            }
        }
        return rejected;
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkAddress(String address) {
        try {
            var _ = InetAddress.ofLiteral(address);
            return null;
        } catch (IllegalArgumentException _) {
            return invalid("Invalid gray rule: '%s' is not an IP address".formatted(address));
        }
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkTarget(
            DocumentKey key, String grayName, Precondition precondition) {
        return first(
                invalid(key.validate()),
                checkLength("gray name", grayName),
                precondition instanceof Precondition.Md5OrAbsent(String md5)
                        ? checkLength("expected MD5", md5)
                        : null);
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkNamespace(String namespace) {
        return NamespaceName.isValid(namespace)
                ? null
                : invalid("Invalid namespace: expected " + NamespaceName.RULE);
    }

    private static Result.@Nullable Rejected<DocumentWrite> checkLength(
            String field, String value) {
        return value.length() <= DocumentLimits.MAX_FIELD_CHARS
                ? null
                : invalid(
                        "Invalid %s: %d characters (allowed: %d)"
                                .formatted(field, value.length(), DocumentLimits.MAX_FIELD_CHARS));
    }

    private static Result.@Nullable Rejected<DocumentWrite> invalid(@Nullable String message) {
        return message == null ? null : new Result.Rejected<>(Result.Kind.INVALID, message);
    }

    private static Result.@Nullable Rejected<DocumentWrite> first(
            Result.@Nullable Rejected<DocumentWrite>... results) {
        for (Result.Rejected<DocumentWrite> result : results) {
            if (result != null) {
                return result;
            }
        }
        return null;
    }
}
