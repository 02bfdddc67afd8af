package io.mainstay.configuration.command;

import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.kernel.group.FormatLevel;

import java.util.List;

/// A change of documents. The methods of `Documents` and `NacosDefaultIdStore`
/// describe the effects.
@Encoded
@Since(DocumentCommand.LEVEL)
public sealed interface DocumentCommand {

    /// The format level of the first of these commands.
    int LEVEL = FormatLevel.V0_3;

    FieldCodec<DocumentCommand> CODEC = FieldCodec.of(DocumentCommand.class);

    @Tag(1)
    record Publish(
            List<DocumentDraft> drafts,
            boolean skipConflicts,
            DocumentAuthor author,
            StorageBounds bounds)
            implements DocumentCommand {}

    @Tag(2)
    record Remove(
            DocumentKey key, Precondition precondition, DocumentAuthor author, StorageBounds bounds)
            implements DocumentCommand {}

    @Tag(3)
    record Rollback(
            DocumentKey key,
            long revision,
            Precondition precondition,
            DocumentAuthor author,
            StorageBounds bounds)
            implements DocumentCommand {}

    /// @param ifRevision the revision that the gray version must have; 0 for any
    @Tag(4)
    record EndGray(
            DocumentKey key,
            String grayName,
            DocumentAuthor author,
            StorageBounds bounds,
            @Appended @Since(FormatLevel.V0_5) long ifRevision)
            implements DocumentCommand {}

    @Tag(5)
    record PromoteGray(
            DocumentKey key,
            String grayName,
            Precondition precondition,
            DocumentAuthor author,
            StorageBounds bounds)
            implements DocumentCommand {}

    @Tag(6)
    record PutTitle(NamespaceTitle title) implements DocumentCommand {}

    @Tag(7)
    record RemoveNamespace(String namespace) implements DocumentCommand {}

    /// Raises the revision to the entry's time after a restore, past the revisions that were lost.
    @Tag(8)
    record SkipRevisions() implements DocumentCommand {}

    @Tag(9)
    @Since(FormatLevel.V0_4)
    record RecordNacosAliasUse() implements DocumentCommand {}

    @Tag(10)
    @Since(FormatLevel.V0_4)
    record SeparateNacosDefault(String title, String description, boolean isConfirmed)
            implements DocumentCommand {}

    /// Like [SeparateNacosDefault] without confirmation, but creates no title.
    @Tag(12)
    @Since(FormatLevel.V0_5)
    record ReserveNacosDefault() implements DocumentCommand {}

    @Tag(11)
    @Since(FormatLevel.V0_4)
    record Replace(
            List<DocumentDraft> drafts,
            List<Documents.Removal> removals,
            DocumentAuthor author,
            StorageBounds bounds)
            implements DocumentCommand {}
}
