package io.mainstay.platform;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;

/// A directory of the operator from which files are read by untrusted names. Neither `..` nor a
/// symbolic link leads out of it. All methods block.
public final class ConfinedDirectory {

    private final Path realPath;

    /// One version of a regular file. It holds no file descriptor, so a slow reader costs none.
    ///
    /// @param identity the file system's key of the file, if it has one
    public record FileVersion(
            Path realPath, long size, FileTime modified, @Nullable Object identity) {

        /// @throws IOException also if the file has changed since it was found
        public byte[] read(long position, int length) throws IOException {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            try (FileChannel channel =
                    FileChannel.open(
                            realPath, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS)) {
                while (bytes.hasRemaining()) {
                    if (channel.read(bytes, position + bytes.position()) < 0) {
                        break;
                    }
                }
            }
            if (bytes.hasRemaining() || !equals(versionOf(realPath))) {
                throw new IOException(realPath + " changed while it was read");
            }
            return bytes.array();
        }
    }

    private ConfinedDirectory(Path realPath) {
        this.realPath = realPath;
    }

    /// @param path trusted, so it may be a link to anywhere
    public static ConfinedDirectory open(Path path) throws IOException {
        return new ConfinedDirectory(path.toRealPath());
    }

    /// Returns `null` unless the name leads to a directory within this one.
    public @Nullable ConfinedDirectory directory(String name) {
        Path found = resolve(name);
        return found != null && Files.isDirectory(found) ? new ConfinedDirectory(found) : null;
    }

    /// Returns `null` unless the name leads to a regular file within this directory.
    public @Nullable FileVersion file(String name) throws IOException {
        Path found = resolve(name);
        return found == null ? null : versionOf(found);
    }

    private @Nullable Path resolve(String name) {
        try {
            Path found = realPath.resolve(name).toRealPath();
            return found.startsWith(realPath) ? found : null;
        } catch (IOException | InvalidPathException missing) {
            return null;
        }
    }

    private static @Nullable FileVersion versionOf(Path path) throws IOException {
        BasicFileAttributes file =
                Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        return file.isRegularFile()
                ? new FileVersion(path, file.size(), file.lastModifiedTime(), file.fileKey())
                : null;
    }
}
