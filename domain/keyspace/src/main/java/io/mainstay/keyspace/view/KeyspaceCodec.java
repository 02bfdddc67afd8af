package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.PersistentMap;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.view.collection.KeyHasher;

import java.util.Arrays;
import java.util.function.Consumer;

/// The snapshot encoding of a keyspace. It holds everything that a reply can depend on, and equal
/// keyspaces have equal bytes.
///
/// ```
/// keyspace  = seed0 seed1 version digest removals count namespace*
/// removals  = (run-length version)*, until all buckets are covered
/// namespace = name notify-flags count (sha source pinned)* [count library*] count database*
/// database  = replaced-version count (key deadline version [usage] value)*
/// ```
/// The parts in brackets exist from format level 6 on.
public final class KeyspaceCodec {

    private KeyspaceCodec() {}

    /// @param drain called after each element, to take what has been written so far
    public static void write(
            Keyspace keyspace, boolean hasLevel6, FieldWriter out, Consumer<FieldWriter> drain) {
        out.number(keyspace.hasher().seed0()).number(keyspace.hasher().seed1());
        out.number(keyspace.version()).number(keyspace.digest());
        writeRemovals(keyspace.removals(), out);
        out.number(keyspace.namespaces().size());
        for (String name : keyspace.namespaceNames()) {
            writeNamespace(keyspace.namespace(name), hasLevel6, out.text(name), drain);
        }
    }

    static void writeNamespace(
            NamespaceData data, boolean hasLevel6, FieldWriter out, Consumer<FieldWriter> drain) {
        out.number(data.notifyFlags());
        writeScripts(data.scripts(), out, drain);
        if (hasLevel6) {
            out.number(data.libraries().size());
            for (FunctionLibrary library : data.libraries()) {
                FunctionLibrary.CODEC.write(out, library);
                drain.accept(out);
            }
        }
        out.number(data.databaseCount());
        for (int i = 0; i < data.databaseCount(); i++) {
            writeDatabase(data.database(i), hasLevel6, out, drain);
        }
    }

    public static Keyspace read(FieldReader in, boolean hasLevel6) {
        KeyHasher hasher = new KeyHasher(in.number(), in.number());
        long version = in.number();
        long digest = in.number();
        RemovalVersions removals = readRemovals(in);
        PersistentMap<String, NamespaceData> namespaces = PersistentMap.empty();
        long usedBytes = 0;
        for (int left = in.count(1); left > 0; left--) {
            String name = in.text();
            NamespaceData data = readNamespace(in, hasher, hasLevel6);
            namespaces = namespaces.with(name, data);
            usedBytes += data.usedBytes();
        }
        return new Keyspace(hasher, namespaces, removals, version, usedBytes, digest);
    }

    static NamespaceData readNamespace(FieldReader in, KeyHasher hasher, boolean hasLevel6) {
        NamespaceData data =
                NamespaceData.EMPTY.withNotifyFlags((int) in.number()).withScripts(readScripts(in));
        if (hasLevel6) {
            data =
                    data.withLibraries(
                            CountedTree.of(in.list(() -> FunctionLibrary.CODEC.read(in))));
        }
        int databases = in.count(1);
        for (int i = 0; i < databases; i++) {
            data = data.withDatabase(i, readDatabase(in, hasher, hasLevel6));
        }
        return data;
    }

    private static void writeRemovals(RemovalVersions removals, FieldWriter out) {
        int start = 0;
        for (int end = 1; end <= RemovalVersions.BUCKETS; end++) {
            if (end == RemovalVersions.BUCKETS || removals.get(end) != removals.get(start)) {
                out.number(end - start).number(removals.get(start));
                start = end;
            }
        }
    }

    private static RemovalVersions readRemovals(FieldReader in) {
        long[] versions = new long[RemovalVersions.BUCKETS];
        int bucket = 0;
        while (bucket < RemovalVersions.BUCKETS) {
            long length = in.number();
            long version = in.number();
            if (length < 1 || length > RemovalVersions.BUCKETS - bucket) {
                throw new IllegalArgumentException("Invalid run of removal versions: " + length);
            }
            Arrays.fill(versions, bucket, bucket + (int) length, version);
            bucket += (int) length;
        }
        return RemovalVersions.of(versions);
    }

    private static void writeScripts(
            ScriptCache cache, FieldWriter out, Consumer<FieldWriter> drain) {
        out.number(cache.size());
        for (ScriptCache.Script script : cache.scripts()) {
            if (script.isPinned()) {
                drain.accept(out.text(script.sha()).bytes(script.source()).flag(true));
            }
        }
        for (ScriptCache.Script script : cache.unpinned()) {
            drain.accept(out.text(script.sha()).bytes(script.source()).flag(false));
        }
    }

    private static ScriptCache readScripts(FieldReader in) {
        ScriptCache cache = ScriptCache.EMPTY;
        for (int left = in.count(1); left > 0; left--) {
            cache = cache.with(in.text(), in.bytes(), in.flag());
        }
        return cache;
    }

    private static void writeDatabase(
            Database database, boolean hasLevel6, FieldWriter out, Consumer<FieldWriter> drain) {
        out.number(database.replacedVersion()).number(database.size());
        database.entries()
                .forEach(
                        entry -> {
                            drain.accept(
                                    out.bytes(entry.key())
                                            .number(entry.deadlineMs())
                                            .number(entry.version()));
                            if (hasLevel6) {
                                out.number(Integer.toUnsignedLong(entry.usage()));
                            }
                            ValueCodec.write(entry.value(), out, drain);
                        });
    }

    private static Database readDatabase(FieldReader in, KeyHasher hasher, boolean hasLevel6) {
        Database database = Database.EMPTY.withReplacedVersion(in.number());
        for (int left = in.count(1); left > 0; left--) {
            byte[] key = in.bytes();
            long deadlineMs = in.number();
            long version = in.number();
            int usage = hasLevel6 ? (int) in.number() : 0;
            database =
                    database.with(
                            null,
                            new KeyEntry(
                                    key,
                                    hasher.hash(key),
                                    ValueCodec.read(in, hasher),
                                    deadlineMs,
                                    version,
                                    usage));
        }
        return database;
    }
}
