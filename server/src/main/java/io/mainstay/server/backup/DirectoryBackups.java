package io.mainstay.server.backup;

import io.mainstay.platform.real.Directories;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Keeps backups as files in a directory, which is created if it is missing.
///
/// Another cluster, such as a restored copy, may use the same directory and names. Its files are left alone.
record DirectoryBackups(Path directory, String cluster) implements BackupTarget {

    private static final String PARTIAL_SUFFIX = ".part";
    private static final int BUFFER_BYTES = 1 << 20;

    @Override
    public List<String> names() throws IOException {
        Directories.create(directory);
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(this::isOwn).map(file -> file.getFileName().toString()).toList();
        }
    }

    private boolean isOwn(Path file) {
        if (!file.toString().endsWith(".backup") || !Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream start = Files.newInputStream(file)) {
            return BackupRestorer.readHeader(start, file.toString()).cluster().equals(cluster);
        } catch (IOException unreadable) {
            return false;
        }
    }

    @Override
    public long create(String prefix, String name, BackupScheduler.Source source)
            throws IOException {
        removePartialFiles(prefix);
        Path partial =
                Files.createTempFile(
                        directory,
                        prefix + cluster + ".",
                        PARTIAL_SUFFIX,
                        PosixFilePermissions.asFileAttribute(
                                PosixFilePermissions.fromString("rw-------")));
        try {
            try (FileChannel file = FileChannel.open(partial, Set.of(StandardOpenOption.WRITE));
                    OutputStream to =
                            new BufferedOutputStream(
                                    Channels.newOutputStream(file), BUFFER_BYTES)) {
                source.write(to);
                to.flush();
                file.force(true);
            }
            try (InputStream written =
                    new BufferedInputStream(Files.newInputStream(partial), BUFFER_BYTES)) {
                BackupRestorer.verify(written, partial.toString());
            }
            Path target = directory.resolve(name);
            if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException("another cluster has just written " + target);
            }
            Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
            // The rename must be durable before older backups are deleted.
            Directories.syncParent(target);
            return Files.size(target);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /// Deletes the incomplete backups that a killed process of this node left behind.
    private void removePartialFiles(String prefix) throws IOException {
        // Another node's name can start with this one's, so match the whole file name.
        Pattern name =
                Pattern.compile(
                        Pattern.quote(prefix)
                                + "("
                                + Pattern.quote(cluster + ".")
                                + ")?[0-9]+"
                                + Pattern.quote(PARTIAL_SUFFIX));
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (name.matcher(file.getFileName().toString()).matches()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(directory.resolve(name));
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
