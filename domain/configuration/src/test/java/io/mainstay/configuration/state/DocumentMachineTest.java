package io.mainstay.configuration.state;

import static io.mainstay.configuration.state.RandomDocumentCommands.AUTHOR;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.Document.Operation;
import io.mainstay.configuration.api.DocumentClient;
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
import io.mainstay.configuration.command.DocumentCommand.Remove;
import io.mainstay.configuration.command.DocumentCommand.RemoveNamespace;
import io.mainstay.configuration.command.DocumentCommand.Rollback;
import io.mainstay.configuration.command.StorageBounds;
import io.mainstay.configuration.view.DocumentView;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;

class DocumentMachineTest {
    private static final DocumentKey A = new DocumentKey("team", "g", "a");
    private static final DocumentKey B = new DocumentKey("team", "g", "b");

    private final DocumentMachine machine = new DocumentMachine();
    private StorageBounds bounds = new StorageBounds(1 << 30, 1 << 30, 100, Map.of());

    private static Result<DocumentWrite> apply(DocumentMachine target, DocumentCommand command) {
        DocumentCommand decoded =
                target.decode(DocumentCommand.LEVEL, DocumentCommand.CODEC.encode(command));
        Result<DocumentWrite> outcome = target.apply(1, 1_000, decoded).reply();
        target.publish(1);
        return outcome;
    }

    /// Returns the effect, or the reason of the rejection.
    private Object run(DocumentCommand command) {
        Result<DocumentWrite> outcome = apply(machine, command);
        return outcome instanceof Result.Applied(DocumentWrite done)
                ? done.effect()
                : ((Result.Rejected<DocumentWrite>) outcome).reason();
    }

    private Object publish(DocumentDraft... drafts) {
        return run(new Publish(List.of(drafts), false, AUTHOR, bounds));
    }

    private Object remove(DocumentKey key) {
        return run(new Remove(key, Precondition.NONE, AUTHOR, bounds));
    }

    private static DocumentDraft draft(DocumentKey key, String text) {
        return DocumentDraft.of(key, DocumentContent.of(text), DocumentMetadata.NONE);
    }

    private List<String> history(DocumentKey key) {
        return machine.view().history(key).stream()
                .map(version -> version.content().text())
                .toList();
    }

    private String textFor(String address, String tag) {
        return machine.view()
                .resolve(A, new DocumentClient("test", address, "", Map.of("tag", tag)))
                .content()
                .text();
    }

    @Test
    void compareAndSetByRevisionAndByMd5() {
        Precondition unknown = new Precondition.Md5OrAbsent("0");
        assertThat(publish(draft(A, "1").withPrecondition(unknown)))
                .isEqualTo(DocumentWrite.Effect.CREATED);
        assertThat(publish(draft(A, "2").withPrecondition(unknown)))
                .isEqualTo(Result.Kind.CONFLICT);
        assertThat(
                        publish(
                                draft(A, "2")
                                        .withPrecondition(
                                                new Precondition.Md5OrAbsent(
                                                        "c4ca4238a0b923820dcc509a6f75849b"))))
                .isEqualTo(DocumentWrite.Effect.UPDATED);
        assertThat(publish(draft(A, "3").withPrecondition(new Precondition.Revision(1))))
                .isEqualTo(Result.Kind.CONFLICT);
        assertThat(publish(draft(A, "3").withPrecondition(new Precondition.Revision(2))))
                .isEqualTo(DocumentWrite.Effect.UPDATED);
        assertThat(publish(draft(A, "3"))).isEqualTo(DocumentWrite.Effect.UNCHANGED);
        assertThat(history(A)).containsExactly("3", "2", "1");
    }

    @Test
    void aConflictRejectsTheBatchOrSkipsItsDraft() {
        publish(draft(A, "1"));
        List<DocumentDraft> batch =
                List.of(draft(B, "2"), draft(A, "2").withPrecondition(Precondition.ABSENT));
        assertThat(run(new Publish(batch, false, AUTHOR, bounds))).isEqualTo(Result.Kind.CONFLICT);
        assertThat(apply(machine, new Publish(batch, true, AUTHOR, bounds)))
                .isEqualTo(
                        new Result.Applied<>(
                                new DocumentWrite(
                                        2,
                                        List.of(
                                                DocumentWrite.Effect.CREATED,
                                                DocumentWrite.Effect.SKIPPED))));
        assertThat(history(A)).containsExactly("1");
    }

    @Test
    void renameIsAtomicAndFitsAFullQuota() {
        bounds =
                new StorageBounds(DocumentSize.of(draft(A, "1")), 1 << 30, 100, Map.of("team", 1L));
        publish(draft(A, "1"));
        assertThat(renameToB(2)).isEqualTo(Result.Kind.CONFLICT);
        assertThat(machine.view().list("team")).extracting(Document::key).containsExactly(A);
        renameToB(1);
        assertThat(machine.view().list("team")).extracting(Document::key).containsExactly(B);
    }

    private Object renameToB(long revision) {
        return run(
                new DocumentCommand.Replace(
                        List.of(draft(B, "1")),
                        List.of(new Documents.Removal(A, new Precondition.Revision(revision))),
                        AUTHOR,
                        bounds));
    }

    @Test
    void aRemovedDocumentCanBeRestoredUntilItsNamespaceIsRemoved() {
        Rollback rollback = new Rollback(A, 1, Precondition.NONE, AUTHOR, bounds);
        publish(draft(A, "1"));
        remove(A);
        assertThat(machine.view().list("team")).isEmpty();
        assertThat(run(rollback)).isEqualTo(DocumentWrite.Effect.CREATED);
        assertThat(machine.view().history(A))
                .extracting(Document::operation)
                .containsExactly(Operation.ROLLBACK, Operation.REMOVE, Operation.CREATE);
        assertThat(run(new RemoveNamespace("team"))).isEqualTo(Result.Kind.CONFLICT);
        remove(A);
        assertThat(run(new RemoveNamespace("team"))).isEqualTo(DocumentWrite.Effect.REMOVED);
        assertThat(run(rollback)).isEqualTo(Result.Kind.NOT_FOUND);
        assertThat(machine.view().entries().size()).isZero();
    }

    @Test
    void addressesMatchBeforeLabels() {
        publish(
                draft(A, "main"),
                draft(A, "label").withGray(GrayRule.tag("blue")),
                draft(A, "address").withGray(new GrayRule("z", List.of("::1"), Map.of())));
        assertThat(List.of(textFor("::1", "blue"), textFor("::2", "blue"), textFor("::2", "red")))
                .containsExactly("address", "label", "main");
        assertThat(run(new EndGray(A, "", AUTHOR, bounds, 0)))
                .isEqualTo(DocumentWrite.Effect.UNCHANGED);
        assertThat(run(new EndGray(A, "z", AUTHOR, bounds, Long.MAX_VALUE)))
                .isEqualTo(Result.Kind.CONFLICT);
        run(new EndGray(A, "z", AUTHOR, bounds, 0));
        assertThat(textFor("::1", "red")).isEqualTo("main");
        run(new PromoteGray(A, "tag_blue", Precondition.NONE, AUTHOR, bounds));
        assertThat(textFor("::1", "red")).isEqualTo("label");
        assertThat(machine.view().grayVersions(A)).isEmpty();
    }

    @Test
    void promotionFailsAfterAnUnseenEditOfTheMainVersion() {
        publish(draft(A, "main"), draft(A, "gray").withGray(GrayRule.tag("blue")));
        Precondition outdated = new Precondition.Revision(machine.view().revision());
        publish(draft(A, "hotfix"));
        assertThat(run(new PromoteGray(A, "tag_blue", outdated, AUTHOR, bounds)))
                .isEqualTo(Result.Kind.CONFLICT);
        assertThat(textFor("::1", "red")).isEqualTo("hotfix");
        Precondition current = new Precondition.Revision(machine.view().revision());
        run(new PromoteGray(A, "tag_blue", current, AUTHOR, bounds));
        assertThat(textFor("::1", "red")).isEqualTo("gray");
    }

    @Test
    void metadataIsInheritedExceptTheEncryptionKey() {
        publish(
                DocumentDraft.of(
                        A,
                        DocumentContent.EMPTY,
                        new DocumentMetadata("yaml", "d", "a", "t", "key")));
        publish(draft(A, "plain").inheritingMetadata());
        assertThat(machine.view().find(A).metadata())
                .isEqualTo(new DocumentMetadata("yaml", "d", "a", "t", ""));
    }

    @Test
    void theVersionThatWasReplacedLastIsEvictedLast() {
        bounds = new StorageBounds(1 << 30, 2 * DocumentSize.of(draft(A, "1")), 100, Map.of());
        publish(draft(A, "1"));
        List.of("1", "2", "3").forEach(text -> publish(draft(B, text)));
        publish(draft(A, "2"));
        assertThat(history(A)).containsExactly("2", "1");
        assertThat(history(B)).containsExactly("3", "2");
    }

    @Test
    void limitsRejectOnlyGrowth() {
        for (int i = 0; i <= DocumentLimits.MAX_GRAY_VERSIONS; i++) {
            assertThat(publish(draft(A, "1").withGray(GrayRule.tag("t" + i))))
                    .isEqualTo(
                            i < DocumentLimits.MAX_GRAY_VERSIONS
                                    ? DocumentWrite.Effect.CREATED
                                    : Result.Kind.LIMIT);
        }
        bounds = bounds.withQuotas(Map.of("team", 1L));
        assertThat(publish(draft(B, "1"))).isEqualTo(Result.Kind.LIMIT);
        assertThat(publish(draft(A, "1"))).isEqualTo(DocumentWrite.Effect.CREATED);
        bounds = new StorageBounds(1, 1, 1, Map.of());
        assertThat(publish(draft(A, "22"))).isEqualTo(Result.Kind.LIMIT);
        assertThat(publish(draft(A, "2"))).isEqualTo(DocumentWrite.Effect.UPDATED);
        remove(A);
        assertThat(machine.view().bytes()).isZero();
    }

    @Test
    void randomCommandsKeepTheBoundsAndSurviveSnapshotsAndPrintNoContent() {
        Random random = new Random(1);
        StorageBounds limits = RandomDocumentCommands.BOUNDS;
        for (int i = 0; i < 2_000; i++) {
            DocumentMachine restored = copyBySnapshot();
            long before = machine.digest();
            DocumentCommand command =
                    RandomDocumentCommands.next(random, machine.view().revision());
            Result<DocumentWrite> outcome = apply(machine, command);
            DocumentView view = machine.view();
            assertThat(apply(restored, command)).isEqualTo(outcome);
            assertThat(restored.digest()).isEqualTo(machine.digest());
            assertThat(machine.digest() == before || outcome.isApplied()).isTrue();
            assertThat(view.bytes())
                    .isEqualTo(restored.view().bytes())
                    .isLessThanOrEqualTo(limits.maxBytes());
            assertThat(view.historyBytes())
                    .isEqualTo(restored.view().historyBytes())
                    .isLessThanOrEqualTo(limits.historyBytes());
            assertThat(view.list("n1"))
                    .hasSize(view.counts().getOrDefault("n1", 0))
                    .hasSizeLessThanOrEqualTo(2);
            assertThat(view.entries().values())
                    .allMatch(entry -> entry.past().size() <= limits.historyVersions());
            assertThat(List.of(command, outcome, view.list("n1")).toString())
                    .doesNotContain("secret", DocumentContent.of("secret").md5());
        }
    }

    private DocumentMachine copyBySnapshot() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        machine.snapshot(bytes -> out.write(bytes.array(), 0, bytes.limit()));
        DocumentMachine copy = new DocumentMachine();
        copy.restore(machine.writtenVersion(), ByteBuffer.wrap(out.toByteArray()));
        return copy;
    }
}
