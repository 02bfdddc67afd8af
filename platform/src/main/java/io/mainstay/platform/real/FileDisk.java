package io.mainstay.platform.real;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Implements [Disk] with the operating system's files under one directory. Only their owner may
/// read them.
public final class FileDisk implements Disk {

    private static final Logger LOG = LoggerFactory.getLogger(FileDisk.class);
    private static final Set<PosixFilePermission> OWNER_ONLY =
            PosixFilePermissions.fromString("rw-------");

    private final Path root;

    public FileDisk(Path root) throws IOException {
        this.root = root.toAbsolutePath().normalize();
        Directories.create(
                this.root,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private Path path(String name) {
        return root.resolve(name);
    }

    @Override
    public File open(String name, boolean create) throws IOException {
        Path path = path(name);
        restrictToOwner(path);
        if (!create) {
            return new ChannelFile(
                    path,
                    FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE));
        }
        Path directory = path.getParent();
        if (directory != null && !Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            syncWithParents(directory);
        }
        return new ChannelFile(
                path,
                FileChannel.open(
                        path,
                        Set.of(
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE,
                                StandardOpenOption.CREATE),
                        PosixFilePermissions.asFileAttribute(OWNER_ONLY)));
    }

    /// Restricts the permissions, because files hold keys and user secrets and another user may
    /// have created the directory.
    private static void restrictToOwner(Path path) throws IOException {
        if (Files.exists(path) && !Files.getPosixFilePermissions(path).equals(OWNER_ONLY)) {
            try {
                Files.setPosixFilePermissions(path, OWNER_ONLY);
            } catch (FileSystemException notOwner) {
                LOG.debug(
                        "Cannot restrict the permissions of {}; it stays readable by other users",
                        path,
                        notOwner);
            }
        }
    }

    private void syncWithParents(Path directory) throws IOException {
        for (Path at = directory; at != null && at.startsWith(root); at = at.getParent()) {
            sync(at);
        }
    }

    @Override
    public boolean exists(String name) {
        return Files.exists(path(name));
    }

    @Override
    public List<String> list(String directory) throws IOException {
        List<String> names = new ArrayList<>();
        if (Files.isDirectory(path(directory))) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(path(directory))) {
                for (Path entry : entries) {
                    Path name = entry.getFileName();
                    if (name != null && Files.isRegularFile(entry)) {
                        names.add(name.toString());
                    }
                }
            }
        }
        names.sort(null);
        return names;
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(path(from), path(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public boolean link(String existing, String name) throws IOException {
        try {
            Files.createLink(path(name), path(existing));
        } catch (FileSystemException | UnsupportedOperationException e) {
            LOG.debug("Cannot link {} to {}", name, existing, e);
            return false;
        }
        if (!hasOtherLinks(existing)) {
            delete(name);
            return false;
        }
        return true;
    }

    @Override
    public boolean hasOtherLinks(String name) throws IOException {
        return (int) Files.getAttribute(path(name), "unix:nlink") > 1;
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        sync(path(directory));
    }

    private static void sync(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            uninterruptibly(
                    () -> {
                        channel.force(true);
                        return channel;
                    });
        }
    }

    @Override
    public long usableBytes() throws IOException {
        // Avoid Files.getFileStore, which reads the mount table each time: this runs on every sync.
        return root.toFile().getUsableSpace();
    }

    @Override
    public long totalBytes() throws IOException {
        return root.toFile().getTotalSpace();
    }

    @Override
    public @Nullable Closeable tryLock(String name) throws IOException {
        FileChannel channel =
                FileChannel.open(path(name), StandardOpenOption.WRITE, StandardOpenOption.CREATE);
        try {
            FileLock lock = uninterruptibly(channel::tryLock);
            if (lock != null) {
                return channel;
            }
        } catch (OverlappingFileLockException heldByThisProcess) {
            channel.close();
            return null;
        }
        channel.close();
        return null;
    }

    @Override
    public String describe(String name) {
        return path(name).toString();
    }

    private interface IoOperation<T> {
        T run() throws IOException;
    }

    /// Clears a pending interrupt, so that it does not close the channel, and restores it
    /// afterwards.
    private static <T> T uninterruptibly(IoOperation<T> call) throws IOException {
        boolean interrupted = Thread.interrupted();
        try {
            return call.run();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /// @param path the path at the time the file was opened
    private record ChannelFile(Path path, FileChannel channel, PageCacheProbe pages)
            implements File {

        ChannelFile(Path path, FileChannel channel) {
            this(path, channel, new PageCacheProbe(channel));
        }

        @Override
        public boolean isInMemory(long position, int bytes) {
            try {
                return uninterruptibly(() -> pages.isCached(position, bytes));
            } catch (IOException unknown) {
                return false;
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            uninterruptibly(
                    () -> {
                        long at = position;
                        while (source.hasRemaining()) {
                            at += channel.write(source, at);
                        }
                        return at;
                    });
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return uninterruptibly(
                    () -> {
                        int total = 0;
                        while (target.hasRemaining()) {
                            int read = channel.read(target, position + total);
                            if (read < 0) {
                                break;
                            }
                            total += read;
                        }
                        return total;
                    });
        }

        @Override
        public long size() throws IOException {
            return uninterruptibly(channel::size);
        }

        @Override
        public void truncate(long size) throws IOException {
            uninterruptibly(() -> channel.truncate(size));
        }

        @Override
        public boolean reserve(long bytes) throws IOException {
            boolean allocated = FileAllocator.allocate(path, bytes);
            if (!allocated) {
                // A disk without enough space may have allocated part of it.
                truncate(0);
            }
            return allocated;
        }

        @Override
        public void sync() throws IOException {
            uninterruptibly(
                    () -> {
                        channel.force(false);
                        return channel;
                    });
        }

        @Override
        public void close() throws IOException {
            channel.close();
            pages.close();
        }
    }
}
