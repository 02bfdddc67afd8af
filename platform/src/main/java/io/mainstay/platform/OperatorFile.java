package io.mainstay.platform;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// A file that an operator keeps, outside of the data directory: read as a whole, and looked at again from time to time.
public record OperatorFile(Path path) {

    /// Its content.
    ///
    /// @throws IOException if it is absent, cannot be read, or is larger than `maxBytes`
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

    /// What is in a folder, in the order of names.
    ///
    /// @throws IOException if it is none, or cannot be read
    public List<OperatorFile> list() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.sorted().map(OperatorFile::new).toList();
        }
    }

    /// Another one in the same folder.
    public OperatorFile sibling(String name) {
        return new OperatorFile(path.resolveSibling(name));
    }

    /// Changes when the file does; empty while it is absent.
    public String changeStamp() {
        try {
            return Files.getLastModifiedTime(path) + "/" + Files.size(path);
        } catch (IOException absent) {
            return "";
        }
    }
}
