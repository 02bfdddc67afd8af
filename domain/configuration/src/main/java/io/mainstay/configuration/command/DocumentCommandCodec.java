package io.mainstay.configuration.command;

import static io.mainstay.configuration.command.DocumentFieldCodec.readAuthor;
import static io.mainstay.configuration.command.DocumentFieldCodec.readGray;
import static io.mainstay.configuration.command.DocumentFieldCodec.readKey;
import static io.mainstay.configuration.command.DocumentFieldCodec.readList;
import static io.mainstay.configuration.command.DocumentFieldCodec.readMap;
import static io.mainstay.configuration.command.DocumentFieldCodec.readMetadata;
import static io.mainstay.configuration.command.DocumentFieldCodec.readTitle;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeAuthor;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeGray;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeKey;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeList;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeMap;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeMetadata;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeTitle;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.configuration.command.DocumentCommand.EndGray;
import io.mainstay.configuration.command.DocumentCommand.PromoteGray;
import io.mainstay.configuration.command.DocumentCommand.Publish;
import io.mainstay.configuration.command.DocumentCommand.PutTitle;
import io.mainstay.configuration.command.DocumentCommand.Remove;
import io.mainstay.configuration.command.DocumentCommand.RemoveNamespace;
import io.mainstay.configuration.command.DocumentCommand.Rollback;
import io.mainstay.configuration.command.DocumentCommand.SkipRevisions;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;

/// Encodes a command as its number, followed by its fields in declaration order.
public final class DocumentCommandCodec {
    public static final int LEVEL = FormatLevel.V0_3;

    private static final int PUBLISH = 1;
    private static final int REMOVE = 2;
    private static final int ROLLBACK = 3;
    private static final int END_GRAY = 4;
    private static final int PROMOTE_GRAY = 5;
    private static final int PUT_TITLE = 6;
    private static final int REMOVE_NAMESPACE = 7;
    private static final int SKIP_REVISIONS = 8;

    private static final int UNCONDITIONAL = 0;
    private static final int IF_REVISION = 1;
    private static final int IF_MD5 = 2;

    private static final int TYPICAL_FIELD_BYTES = 192;

    private DocumentCommandCodec() {}

    public static ByteBuffer encode(DocumentCommand command) {
        FieldWriter out = new FieldWriter(expectedBytes(command));
        switch (command) {
            case Publish publish -> {
                writeList(out.number(PUBLISH), publish.drafts(), DocumentCommandCodec::writeDraft);
                writeOrigin(out.flag(publish.skipConflicts()), publish.author(), publish.bounds());
            }
            case Remove remove -> {
                writeKey(out.number(REMOVE), remove.key());
                writePrecondition(out, remove.precondition());
                writeOrigin(out, remove.author(), remove.bounds());
            }
            case Rollback rollback -> {
                writeKey(out.number(ROLLBACK), rollback.key());
                writePrecondition(out.number(rollback.revision()), rollback.precondition());
                writeOrigin(out, rollback.author(), rollback.bounds());
            }
            case EndGray end -> {
                writeKey(out.number(END_GRAY), end.key());
                writeOrigin(out.text(end.grayName()), end.author(), end.bounds());
            }
            case PromoteGray promote -> {
                writeKey(out.number(PROMOTE_GRAY), promote.key());
                writePrecondition(out.text(promote.grayName()), promote.precondition());
                writeOrigin(out, promote.author(), promote.bounds());
            }
            case PutTitle put -> writeTitle(out.number(PUT_TITLE), put.title());
            case RemoveNamespace remove -> out.number(REMOVE_NAMESPACE).text(remove.namespace());
            case SkipRevisions _ -> out.number(SKIP_REVISIONS);
        }
        return out.finish();
    }

    public static DocumentCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        FieldReader in = new FieldReader(bytes);
        int number = (int) in.number();
        DocumentCommand command =
                switch (number) {
                    case PUBLISH ->
                            new Publish(
                                    readList(in, DocumentCommandCodec::readDraft),
                                    in.flag(),
                                    readAuthor(in),
                                    readBounds(in));
                    case REMOVE ->
                            new Remove(
                                    readKey(in),
                                    readPrecondition(in),
                                    readAuthor(in),
                                    readBounds(in));
                    case ROLLBACK ->
                            new Rollback(
                                    readKey(in),
                                    in.number(),
                                    readPrecondition(in),
                                    readAuthor(in),
                                    readBounds(in));
                    case END_GRAY ->
                            new EndGray(readKey(in), in.text(), readAuthor(in), readBounds(in));
                    case PROMOTE_GRAY ->
                            new PromoteGray(
                                    readKey(in),
                                    in.text(),
                                    readPrecondition(in),
                                    readAuthor(in),
                                    readBounds(in));
                    case PUT_TITLE -> new PutTitle(readTitle(in));
                    case REMOVE_NAMESPACE -> new RemoveNamespace(in.text());
                    case SKIP_REVISIONS -> new SkipRevisions();
                    default ->
                            throw new Check.InvariantViolation(
                                    "unknown document command " + number);
                };
        Check.that(!in.hasMore(), "document command %d has trailing bytes", number);
        return command;
    }

    private static int expectedBytes(DocumentCommand command) {
        int bytes = TYPICAL_FIELD_BYTES;
        if (command instanceof Publish publish) {
            for (DocumentDraft draft : publish.drafts()) {
                bytes += TYPICAL_FIELD_BYTES + draft.content().size();
            }
        }
        return bytes;
    }

    private static void writeDraft(FieldWriter out, DocumentDraft draft) {
        writeKey(out, draft.key());
        out.bytes(draft.content().bytes());
        writeMetadata(out, draft.metadata());
        out.flag(draft.inheritsMetadata());
        writeGray(out, draft.gray());
        writePrecondition(out, draft.precondition());
    }

    private static DocumentDraft readDraft(FieldReader in) {
        return new DocumentDraft(
                readKey(in),
                DocumentContent.wrap(in.bytes()),
                readMetadata(in),
                in.flag(),
                readGray(in),
                readPrecondition(in));
    }

    private static void writePrecondition(FieldWriter out, Precondition precondition) {
        switch (precondition) {
            case Precondition.None _ -> out.number(UNCONDITIONAL);
            case Precondition.Revision(long revision) -> out.number(IF_REVISION).number(revision);
            case Precondition.Md5OrAbsent(String md5) -> out.number(IF_MD5).text(md5);
        }
    }

    private static Precondition readPrecondition(FieldReader in) {
        int number = (int) in.number();
        return switch (number) {
            case UNCONDITIONAL -> Precondition.NONE;
            case IF_REVISION -> new Precondition.Revision(in.number());
            case IF_MD5 -> new Precondition.Md5OrAbsent(in.text());
            default -> throw new Check.InvariantViolation("unknown precondition " + number);
        };
    }

    private static void writeOrigin(FieldWriter out, DocumentAuthor author, StorageBounds bounds) {
        writeAuthor(out, author);
        out.number(bounds.maxBytes())
                .number(bounds.historyBytes())
                .number(bounds.historyVersions());
        writeMap(out, bounds.quotas(), FieldWriter::number);
    }

    private static StorageBounds readBounds(FieldReader in) {
        return new StorageBounds(
                in.number(), in.number(), (int) in.number(), readMap(in, FieldReader::number));
    }
}
