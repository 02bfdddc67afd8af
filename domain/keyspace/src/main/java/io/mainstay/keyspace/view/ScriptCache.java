package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;

import org.jspecify.annotations.Nullable;

import java.util.function.ToIntFunction;

/// The scripts of a namespace, by SHA-1. Pinned scripts, which SCRIPT LOAD adds, stay until they
/// are flushed. Of the others, the newest [#MAX_UNPINNED] stay.
///
/// @param scripts sorted by SHA-1
/// @param unpinned oldest first
public record ScriptCache(CountedTree<Script> scripts, CountedTree<Script> unpinned) {

    public static final int MAX_UNPINNED = 500;
    public static final ScriptCache EMPTY =
            new ScriptCache(CountedTree.empty(), CountedTree.empty());

    /// The source of a script.
    public record Script(String sha, byte[] source, boolean isPinned) implements Weighted {
        @Override
        public long usedBytes() {
            return 140L + source.length;
        }
    }

    public int size() {
        return scripts.size();
    }

    public long usedBytes() {
        return scripts.usedBytes();
    }

    public byte @Nullable [] get(String sha) {
        Script script = scripts.find(probe(sha));
        return script == null ? null : script.source;
    }

    public ScriptCache with(String sha, byte[] source, boolean isPinned) {
        Script old = scripts.find(probe(sha));
        if (old != null && (old.isPinned || !isPinned)) {
            return this;
        }
        Script script = new Script(sha, source, isPinned);
        CountedTree<Script> all = scripts.put(probe(sha), script);
        CountedTree<Script> queue = isPinned ? unpinned : unpinned.append(script);
        if (old != null) {
            int at = queue.slice(0, queue.size()).indexOf(old);
            queue = queue.removeRange(at, at + 1);
        }
        return queue.size() > MAX_UNPINNED
                ? new ScriptCache(all.remove(probe(queue.first().sha)), queue.removeRange(0, 1))
                : new ScriptCache(all, queue);
    }

    private static ToIntFunction<Script> probe(String sha) {
        return script -> script.sha.compareTo(sha);
    }
}
