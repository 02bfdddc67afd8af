package io.mainstay.platform;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A file that the operator maintains outside the data directory. It is read whole and polled for
/// changes.
public record OperatorFile(Path path) {

    /// Reads the whole file.
    ///
    /// @throws IOException if it is missing, unreadable, or larger than `maxBytes`
    public byte[] read(int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            byte[] bytes = in.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw new IOException(path + " exceeds the limit of " + maxBytes + " bytes");
            }
            return bytes;
        }
    }

    public boolean isDirectory() {
        return Files.isDirectory(path);
    }

    /// Lists the entries of this directory, sorted by name.
    ///
    /// @throws IOException if this is not a directory, or is unreadable
    public List<OperatorFile> list() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.sorted().map(OperatorFile::new).toList();
        }
    }

    /// Returns another file in the same directory.
    public OperatorFile sibling(String name) {
        return new OperatorFile(path.resolveSibling(name));
    }

    /// Returns a value that changes when the file changes; empty while the file is missing.
    public String changeStamp() {
        try {
            return Files.getLastModifiedTime(path) + "/" + Files.size(path);
        } catch (IOException absent) {
            return "";
        }
    }
}
