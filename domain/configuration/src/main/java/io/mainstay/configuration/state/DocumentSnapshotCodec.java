package io.mainstay.configuration.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.NacosDefaultId;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.configuration.view.DocumentEntry;
import io.mainstay.configuration.view.DocumentEntry.Retired;
import io.mainstay.configuration.view.DocumentView;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;

/// Encodes a snapshot: the revision, the titles by namespace, and the entries by key. Version 2
/// appends the [NacosDefaultId].
final class DocumentSnapshotCodec {
    static final int FIRST_VERSION = 1;
    static final int VERSION = 2;

    /// A [Document] without the key, which its entry has.
    @Encoded
    record Version(
            DocumentContent content,
            DocumentMetadata metadata,
            long revision,
            long timeMs,
            DocumentAuthor author,
            Document.Operation operation,
            @Nullable GrayRule gray) {}

    private static final FieldCodec<Version> VERSION_CODEC = FieldCodec.of(Version.class);

    private DocumentSnapshotCodec() {}

    static void write(DocumentView view, SnapshotSink sink) {
        FieldWriter out = new FieldWriter(256).number(view.revision());
        NamespaceTitle.CODEC.writeAll(out, view.titles().values());
        List<DocumentEntry> entries = view.entries().values();
        entries.sort(Comparator.comparing(DocumentEntry::key));
        out.number(entries.size());
        for (DocumentEntry entry : entries) {
            DocumentKey.CODEC.write(out, entry.key());
            out.count(entry.current().size());
            entry.current().forEach(version -> writeVersion(out, version, sink));
            out.count(entry.past().size());
            entry.past()
                    .forEach(
                            past ->
                                    writeVersion(
                                            out.number(past.sequence()), past.version(), sink));
            out.number(entry.createdMs()).number(entry.lastChange());
        }
        NacosDefaultId.CODEC.write(out, view.nacosDefaultId());
        sink.write(out.finish());
    }

    static void read(int version, FieldReader in, DocumentTable table) {
        table.raiseRevision(in.number());
        NamespaceTitle.CODEC.readAll(in).forEach(table::putTitle);
        for (int left = in.count(1); left > 0; left--) {
            DocumentKey key = DocumentKey.CODEC.read(in);
            List<Document> current = in.list(() -> readVersion(in, key));
            List<Retired> past = in.list(() -> new Retired(in.number(), readVersion(in, key)));
            table.load(new DocumentEntry(key, current, past, in.number(), in.number()));
        }
        if (version > FIRST_VERSION) {
            table.setNacosDefaultId(NacosDefaultId.CODEC.read(in));
        }
    }

    private static void writeVersion(FieldWriter out, Document version, SnapshotSink sink) {
        VERSION_CODEC.write(
                out,
                new Version(
                        version.content(),
                        version.metadata(),
                        version.revision(),
                        version.timeMs(),
                        version.author(),
                        version.operation(),
                        version.gray()));
        sink.writeIfFull(out);
    }

    private static Document readVersion(FieldReader in, DocumentKey key) {
        Version stored = VERSION_CODEC.read(in);
        return new Document(
                key,
                stored.content,
                stored.metadata,
                stored.revision,
                stored.timeMs,
                stored.author,
                stored.operation,
                stored.gray);
    }
}
