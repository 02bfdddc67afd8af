package io.mainstay.configuration.state;

import static io.mainstay.configuration.command.DocumentFieldCodec.readAuthor;
import static io.mainstay.configuration.command.DocumentFieldCodec.readGray;
import static io.mainstay.configuration.command.DocumentFieldCodec.readKey;
import static io.mainstay.configuration.command.DocumentFieldCodec.readList;
import static io.mainstay.configuration.command.DocumentFieldCodec.readMetadata;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeAuthor;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeGray;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeKey;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeList;
import static io.mainstay.configuration.command.DocumentFieldCodec.writeMetadata;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.command.DocumentFieldCodec;
import io.mainstay.configuration.view.DocumentEntry;
import io.mainstay.configuration.view.DocumentEntry.Retired;
import io.mainstay.configuration.view.DocumentView;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;

import java.util.Comparator;
import java.util.List;

/// Encodes a snapshot: the revision, the titles by namespace, and the entries by key.
final class DocumentSnapshotCodec {
    static final int VERSION = 1;

    private DocumentSnapshotCodec() {}

    static void write(DocumentView view, SnapshotSink sink) {
        FieldWriter out = new FieldWriter(256).number(view.revision());
        writeList(out, view.titles().values(), DocumentFieldCodec::writeTitle);
        List<DocumentEntry> entries = view.entries().values();
        entries.sort(Comparator.comparing(DocumentEntry::key));
        out.number(entries.size());
        for (DocumentEntry entry : entries) {
            writeKey(out, entry.key());
            writeList(out, entry.current(), (_, version) -> writeVersion(out, version, sink));
            writeList(
                    out,
                    entry.past(),
                    (_, past) -> writeVersion(out.number(past.sequence()), past.version(), sink));
            out.number(entry.createdMs()).number(entry.lastChange());
        }
        sink.write(out.finish());
    }

    static void read(FieldReader in, DocumentTable table) {
        table.raiseRevision(in.number());
        readList(in, DocumentFieldCodec::readTitle).forEach(table::putTitle);
        for (int left = in.count(1); left > 0; left--) {
            DocumentKey key = readKey(in);
            List<Document> current = readList(in, _ -> readVersion(in, key));
            List<Retired> past = readList(in, _ -> new Retired(in.number(), readVersion(in, key)));
            table.load(new DocumentEntry(key, current, past, in.number(), in.number()));
        }
    }

    private static void writeVersion(FieldWriter out, Document version, SnapshotSink sink) {
        out.bytes(version.content().bytes());
        writeMetadata(out, version.metadata());
        out.number(version.revision()).number(version.timeMs());
        writeAuthor(out, version.author());
        out.number(version.operation().number());
        writeGray(out, version.gray());
        sink.writeIfFull(out);
    }

    private static Document readVersion(FieldReader in, DocumentKey key) {
        return new Document(
                key,
                DocumentContent.wrap(in.bytes()),
                readMetadata(in),
                in.number(),
                in.number(),
                readAuthor(in),
                NumberedEnum.of(Document.Operation.class, in.number()),
                readGray(in));
    }
}
