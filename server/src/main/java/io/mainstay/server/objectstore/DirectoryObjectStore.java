package io.mainstay.server.objectstore;

import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.real.Directories;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Stores objects as files that only their owner can read. A key is a relative path. A write is
/// durable on return; one that a crash interrupts may leave a key that ends with `.tmp`.
public record DirectoryObjectStore(Path root) implements ObjectStore {

    /// The JDK copies a heap buffer to direct memory of the same size, which the thread keeps.
    private static final int CHUNK_BYTES = 256 << 10;

    private interface Operation<T> {
        T run() throws IOException;
    }

    /// The JDK's message is often only a path.
    private static <T> T explained(Operation<T> operation) throws IOException {
        try {
            return operation.run();
        } catch (FileSystemException e) {
            throw new IOException("Cannot use the directory: " + e, e);
        }
    }

    @Override
    public void put(String key, byte[] content) throws IOException {
        explained(() -> write(key, content));
    }

    private Path write(String key, byte[] content) throws IOException {
        Path target = root.resolve(key);
        Path directory = target.resolveSibling("");
        Directories.create(directory);
        Path temporary = Files.createTempFile(directory, target.getFileName() + ".", ".tmp");
        try {
            try (FileChannel file = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
                for (int at = 0; at < content.length; ) {
                    at += file.write(chunk(content, at));
                }
                file.force(true);
            }
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            Directories.syncParent(target);
            return target;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    private static ByteBuffer chunk(byte[] content, int at) {
        return ByteBuffer.wrap(content, at, Math.min(CHUNK_BYTES, content.length - at));
    }

    @Override
    public byte[] get(String key, long position, int length) throws IOException {
        return explained(() -> read(key, position, length));
    }

    private byte[] read(String key, long position, int length) throws IOException {
        try (FileChannel file = FileChannel.open(root.resolve(key))) {
            if (position + length > file.size()) {
                throw new MissingObjectException(key);
            }
            byte[] content = new byte[length];
            for (int at = 0; at < length; ) {
                int read = file.read(chunk(content, at), position + at);
                if (read < 0) {
                    throw new MissingObjectException(key);
                }
                at += read;
            }
            return content;
        } catch (NoSuchFileException e) {
            throw new MissingObjectException(key);
        }
    }

    /// Also deletes the directories that become empty.
    @Override
    public void delete(String key) throws IOException {
        for (Path path = Path.of(key); path != null; path = path.getParent()) {
            Path file = root.resolve(path);
            if (!explained(() -> deleteIfEmpty(file))) {
                return;
            }
        }
    }

    private static boolean deleteIfEmpty(Path file) throws IOException {
        try {
            return Files.deleteIfExists(file);
        } catch (DirectoryNotEmptyException e) {
            return false;
        }
    }

    @Override
    public List<String> list(String prefix) throws IOException {
        return listAfter(prefix, "");
    }

    @Override
    public List<String> listAfter(String prefix, String after) throws IOException {
        String directory = prefix.substring(0, prefix.lastIndexOf('/') + 1);
        List<String> keys = explained(() -> collect(directory, prefix, after));
        Collections.sort(keys);
        return keys;
    }

    private List<String> collect(String directory, String prefix, String after) throws IOException {
        List<String> keys = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root.resolve(directory))) {
            for (Path entry : entries) {
                String key = directory + entry.getFileName();
                boolean isEarlier = (key + "/").compareTo(after) < 0 && !after.startsWith(key);
                if (isEarlier || !key.startsWith(prefix)) {
                    continue;
                }
                if (Files.isDirectory(entry)) {
                    keys.addAll(collect(key + "/", prefix, after));
                } else if (key.compareTo(after) > 0) {
                    keys.add(key);
                }
            }
        } catch (NoSuchFileException absent) {
            return keys;
        }
        return keys;
    }
}
