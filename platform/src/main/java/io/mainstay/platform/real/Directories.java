package io.mainstay.platform.real;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;

/// Makes directory entries durable. A synced file is still lost in a power failure if its entry, or
/// that of a parent directory, was not synced.
public final class Directories {

    private Directories() {}

    /// Creates a directory and its missing parents; durable on return.
    ///
    /// @param attributes applied to the directory itself, not to its parents
    public static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        Path parent = directory.toAbsolutePath().getParent();
        if (parent != null) {
            create(parent);
        }
        Files.createDirectories(directory, attributes);
        syncParent(directory);
    }

    /// Makes the name of a file durable after its creation or a rename. Does nothing in a
    /// directory that may be written but not read, which cannot be opened for a sync.
    public static void syncParent(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent == null) {
            return;
        }
        try (FileChannel channel = FileChannel.open(parent, StandardOpenOption.READ)) {
            channel.force(true);
        } catch (AccessDeniedException writeOnly) {
            // A write-only directory: the file system syncs the entry eventually.
        }
    }
}
