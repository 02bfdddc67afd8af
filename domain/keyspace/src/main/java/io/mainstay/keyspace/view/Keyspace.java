package io.mainstay.keyspace.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.keyspace.view.collection.KeyHasher;

import java.util.List;

/// All Redis data of a cluster at one point of the log. It is deeply immutable, so reads and
/// snapshots use it on any thread without stopping writes.
///
/// @param version increases with every change of a key
/// @param digest a running hash of every write, including those that scripts make
public record Keyspace(
        KeyHasher hasher,
        PersistentMap<String, NamespaceData> namespaces,
        RemovalVersions removals,
        long version,
        long usedBytes,
        long digest) {

    /// Returns an empty keyspace. The seed must be secret, and the same on all replicas.
    public static Keyspace empty(long seed0, long seed1) {
        return new Keyspace(
                new KeyHasher(seed0, seed1),
                PersistentMap.empty(),
                RemovalVersions.allAt(0),
                0,
                0,
                0);
    }

    public List<String> namespaceNames() {
        return namespaces.keys().stream().sorted().toList();
    }

    public NamespaceData namespace(String name) {
        NamespaceData data = namespaces.get(name);
        return data == null ? NamespaceData.EMPTY : data;
    }

    public Keyspace withoutNamespace(String name) {
        NamespaceData data = namespaces.get(name);
        return data == null
                ? this
                : new Keyspace(
                        hasher,
                        namespaces.without(name),
                        RemovalVersions.allAt(version + 1),
                        version + 1,
                        usedBytes - data.usedBytes(),
                        digest * 31 + name.hashCode());
    }

    /// Replaces a namespace's data, and raises the version.
    public Keyspace withNamespace(String name, NamespaceData data, long newVersion) {
        return new Keyspace(
                hasher,
                namespaces.with(name, data),
                removals,
                newVersion,
                usedBytes + data.usedBytes() - namespace(name).usedBytes(),
                digest * 31 + data.usedBytes());
    }

    public Keyspace withVersion(long newVersion) {
        return new Keyspace(hasher, namespaces, removals, newVersion, usedBytes, digest);
    }

    /// Returns the earliest deadline, or `Long.MAX_VALUE`.
    public long nextDeadlineMs() {
        long next = Long.MAX_VALUE;
        for (NamespaceData data : namespaces.values()) {
            next = Math.min(next, data.nextDeadlineMs());
        }
        return next;
    }

    /// Returns the heap beyond [#usedBytes] , such as what this JVM wastes behind very long key names.
    public long paddingBytes() {
        long bytes = 0;
        for (NamespaceData data : namespaces.values()) {
            for (int i = 0; i < data.databaseCount(); i++) {
                bytes += data.database(i).paddingBytes();
            }
        }
        return bytes;
    }
}
