package io.mainstay.packaging;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The files of a package, sorted by their path in it (`usr/bin/mainstay`). Parent directories are
/// added automatically. Entries are owned by root unless an owner is given.
final class PackageFileTree {

    static final int EXECUTABLE = 0755;
    static final int REGULAR = 0644;
    static final int CONFIDENTIAL = 0640;

    private final SortedMap<String, Entry> entries = new TreeMap<>();

    /// A directory, link or file in the package.
    sealed interface Entry {}

    /// @param owner the uid and gid
    record Directory(int mode, int owner) implements Entry {}

    record Link(String target) implements Entry {}

    /// A file copied from the build machine.
    record LocalFile(int mode, Path file) implements Entry {}

    record Text(int mode, byte[] bytes) implements Entry {}

    SortedMap<String, Entry> entries() {
        return entries;
    }

    PackageFileTree directory(String path, int mode, int owner) {
        return put(path, new Directory(mode, owner));
    }

    PackageFileTree link(String path, String target) {
        return put(path, new Link(target));
    }

    PackageFileTree text(String path, String text) {
        return put(path, new Text(REGULAR, text.getBytes(StandardCharsets.UTF_8)));
    }

    PackageFileTree file(String path, int mode, Path file) {
        return put(path, new LocalFile(mode, file));
    }

    /// Adds a local directory recursively. Symbolic links are preserved.
    PackageFileTree addTree(String path, Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.toList()) {
                String inside = path + "/" + directory.relativize(file);
                if (Files.isSymbolicLink(file)) {
                    link(inside, Files.readSymbolicLink(file).toString());
                } else if (Files.isRegularFile(file)) {
                    file(inside, Files.isExecutable(file) ? EXECUTABLE : REGULAR, file);
                }
            }
        }
        return this;
    }

    long totalBytes() throws IOException {
        long sum = 0;
        for (Entry entry : entries.values()) {
            if (entry instanceof LocalFile(int mode, Path file)) {
                sum += Files.size(file);
            }
        }
        return sum;
    }

    private PackageFileTree put(String path, Entry entry) {
        for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
            entries.putIfAbsent(path.substring(0, end), new Directory(EXECUTABLE, 0));
        }
        entries.put(path, entry);
        return this;
    }
}
