package io.mainstay.keyspace.view;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.StoredInput;
import io.mainstay.keyspace.view.collection.KeyHasher;

import java.util.List;
import java.util.function.Consumer;

/// The records in which keys move between raft groups. They are part of the target's log.
///
/// ```
/// put     = 1 database key deadline usage value
/// delete  = 2 database key
/// scripts = 3 a namespace without databases, as in a snapshot
/// ```
public final class ImportCodec {
    private static final int PUT = 1;
    private static final int DELETE = 2;
    private static final int SCRIPTS = 3;

    private ImportCodec() {}

    public static void writePut(
            int database,
            KeyEntry entry,
            long deadlineMs,
            FieldWriter out,
            Consumer<FieldWriter> drain) {
        out.number(PUT)
                .number(database)
                .bytes(entry.key())
                .number(deadlineMs)
                .number(Integer.toUnsignedLong(entry.usage()));
        ValueCodec.write(entry.value(), out, drain);
    }

    public static void writeDelete(int database, byte[] key, FieldWriter out) {
        out.number(DELETE).number(database).bytes(key);
    }

    /// Writes the scripts and the function libraries.
    public static void writeScripts(
            NamespaceData data, FieldWriter out, Consumer<FieldWriter> drain) {
        KeyspaceCodec.writeNamespace(
                NamespaceData.EMPTY.withScripts(data.scripts()).withLibraries(data.libraries()),
                true,
                out.number(SCRIPTS),
                drain);
    }

    /// Reads one record, and returns `data` with its change.
    public static NamespaceData apply(
            FieldReader in, NamespaceData data, KeyHasher hasher, long version) {
        long kind = in.number();
        if (kind == SCRIPTS) {
            NamespaceData read = KeyspaceCodec.readNamespace(in, hasher, true);
            return data.withScripts(read.scripts()).withLibraries(read.libraries());
        }
        Check.that(kind == PUT || kind == DELETE, "unknown kind %d of an imported record", kind);
        int number = (int) in.number();
        Database database = data.database(number);
        byte[] key = in.bytes();
        int hash = hasher.hash(key);
        KeyEntry old = database.entries().get(key, hash);
        if (kind == DELETE) {
            return old == null ? data : data.withDatabase(number, database.without(old));
        }
        long deadlineMs = in.number();
        int usage = (int) in.number();
        KeyEntry entry =
                new KeyEntry(
                        old == null ? key : old.key(),
                        hash,
                        ValueCodec.read(in, hasher),
                        deadlineMs,
                        version,
                        usage);
        return data.withDatabase(number, database.with(old, entry));
    }

    /// Reads consecutive chunks without joining them in one array.
    public static FieldReader readerOf(List<byte[]> chunks) {
        StoredInput.Source source =
                (target, position) -> {
                    long skipped = position;
                    for (byte[] chunk : chunks) {
                        int from = (int) Math.min(skipped, chunk.length);
                        skipped -= from;
                        target.put(chunk, from, Math.min(chunk.length - from, target.remaining()));
                    }
                };
        return new FieldReader(
                new StoredInput(source, 0, chunks.stream().mapToLong(chunk -> chunk.length).sum()));
    }
}
