package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;

import java.util.Arrays;

/// The databases, scripts and notification setting of one namespace.
public final class NamespaceData {

    public static final NamespaceData EMPTY =
            new NamespaceData(new Database[0], ScriptCache.EMPTY, CountedTree.empty(), 0);

    /// Ends with the highest database that was ever written.
    private final Database[] databases;

    private final ScriptCache scripts;
    private final CountedTree<FunctionLibrary> libraries;
    private final int notifyFlags;

    private NamespaceData(
            Database[] databases,
            ScriptCache scripts,
            CountedTree<FunctionLibrary> libraries,
            int notifyFlags) {
        this.libraries = libraries;
        this.databases = databases;
        this.scripts = scripts;
        this.notifyFlags = notifyFlags;
    }

    int databaseCount() {
        return databases.length;
    }

    public Database database(int index) {
        return index < databases.length ? databases[index] : Database.EMPTY;
    }

    public ScriptCache scripts() {
        return scripts;
    }

    public int notifyFlags() {
        return notifyFlags;
    }

    public long usedBytes() {
        long bytes = scripts.usedBytes() + libraries.usedBytes();
        for (Database database : databases) {
            bytes += database.usedBytes();
        }
        return bytes;
    }

    /// Returns the earliest deadline, or `Long.MAX_VALUE`.
    public long nextDeadlineMs() {
        long next = Long.MAX_VALUE;
        for (Database database : databases) {
            next = Math.min(next, database.nextDeadlineMs());
        }
        return next;
    }

    public NamespaceData withDatabase(int index, Database database) {
        Database[] copy = Arrays.copyOf(databases, Math.max(databases.length, index + 1));
        Arrays.fill(copy, databases.length, copy.length, Database.EMPTY);
        copy[index] = database;
        return new NamespaceData(copy, scripts, libraries, notifyFlags);
    }

    public NamespaceData withScripts(ScriptCache cache) {
        return new NamespaceData(databases, cache, libraries, notifyFlags);
    }

    public NamespaceData withNotifyFlags(int flags) {
        return new NamespaceData(databases, scripts, libraries, flags);
    }

    /// Returns the function libraries, sorted by name.
    public CountedTree<FunctionLibrary> libraries() {
        return libraries;
    }

    public NamespaceData withLibraries(CountedTree<FunctionLibrary> changed) {
        return new NamespaceData(databases, scripts, changed, notifyFlags);
    }
}
