package io.mainstay.configuration.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.configuration.api.DocumentLimits;

import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.treewalk.TreeWalk;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Lists the files of a commit as a checkout shows them: symbolic links are followed, but only within the
/// repository. Submodules are skipped.
final class GitFileLister {

    /// A few Git objects can describe a tree of any size.
    private static final int MAX_ENTRIES = DocumentLimits.MAX_BATCH_DOCUMENTS - 1;

    private static final int MAX_LINK_STEPS = 64;

    /// @param path the names from the root, without links
    private record Entry(List<String> path, int type, ObjectId id) {}

    private final ObjectReader objects;
    private final Entry root;
    private final Predicate<String> isListed;
    private final Map<String, @Nullable ObjectId> files = new LinkedHashMap<>();
    private int entries;

    /// @param isListed tests the name of each file and directory
    GitFileLister(ObjectReader objects, ObjectId tree, Predicate<String> isListed) {
        this.objects = objects;
        this.root = new Entry(List.of(), FileMode.TYPE_TREE, tree);
        this.isListed = isListed;
    }

    /// Returns the blobs by path; `null` for a link that leads to no file of the repository.
    Map<String, @Nullable ObjectId> list() throws IOException {
        list(root, "", new ArrayDeque<>());
        return files;
    }

    /// @param parents the directories that contain `prefix`, which a link may lead back to
    private void list(Entry directory, String prefix, Deque<List<String>> parents)
            throws IOException {
        parents.push(directory.path);
        try (TreeWalk walk = new TreeWalk(objects)) {
            walk.addTree(directory.id);
            while (walk.next()) {
                String path = prefix + walk.getNameString();
                checkLimits(path);
                if (!isListed.test(walk.getNameString())) {
                    continue;
                }
                Entry entry = follow(childAt(directory, walk));
                if (entry == null || entry.type == FileMode.TYPE_FILE) {
                    files.put(path, entry == null ? null : entry.id);
                } else if (entry.type == FileMode.TYPE_TREE && !parents.contains(entry.path)) {
                    list(entry, path + "/", parents);
                }
            }
        }
        parents.pop();
    }

    private void checkLimits(String path) throws IOException {
        if (++entries > MAX_ENTRIES) {
            throw new IOException("more than " + MAX_ENTRIES + " files and directories");
        }
        if (path.length() > DocumentLimits.MAX_FIELD_CHARS) {
            throw new IOException(
                    "a path exceeds " + DocumentLimits.MAX_FIELD_CHARS + " characters");
        }
    }

    private static Entry childAt(Entry directory, TreeWalk walk) {
        List<String> path = new ArrayList<>(directory.path);
        path.add(walk.getNameString());
        return new Entry(path, walk.getRawMode(0) & FileMode.TYPE_MASK, walk.getObjectId(0));
    }

    /// Returns an entry that is no link, or `null`.
    private @Nullable Entry follow(Entry start) throws IOException {
        Entry entry = start;
        Deque<String> names = new ArrayDeque<>();
        for (int step = 0; entry != null && step < MAX_LINK_STEPS; step++) {
            if (entry.type == FileMode.TYPE_SYMLINK) {
                if (objects.getObjectSize(entry.id, Constants.OBJ_BLOB)
                        > DocumentLimits.MAX_FIELD_CHARS) {
                    return null;
                }
                String target = new String(objects.open(entry.id).getBytes(), UTF_8);
                List.of(target.split("/", -1)).reversed().forEach(names::push);
                entry = target.startsWith("/") ? null : parentOf(entry);
            } else if (names.isEmpty()) {
                return entry;
            } else {
                entry = child(entry, names.pop());
            }
        }
        return null;
    }

    private @Nullable Entry child(Entry directory, String name) throws IOException {
        if (directory.type != FileMode.TYPE_TREE) {
            return null;
        }
        if (name.isEmpty() || name.equals(".")) {
            return directory;
        }
        if (name.equals("..")) {
            return parentOf(directory);
        }
        try (TreeWalk walk = TreeWalk.forPath(objects, name, directory.id)) {
            return walk == null ? null : childAt(directory, walk);
        }
    }

    private @Nullable Entry parentOf(Entry entry) throws IOException {
        if (entry.path.size() <= 1) {
            return entry.path.isEmpty() ? null : root;
        }
        List<String> path = entry.path.subList(0, entry.path.size() - 1);
        try (TreeWalk walk = TreeWalk.forPath(objects, String.join("/", path), root.id)) {
            return walk == null ? null : new Entry(path, FileMode.TYPE_TREE, walk.getObjectId(0));
        }
    }
}
