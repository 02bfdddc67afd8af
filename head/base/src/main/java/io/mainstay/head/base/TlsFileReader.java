package io.mainstay.head.base;

import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;
import io.mainstay.platform.OperatorFile;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/// Reads a certificate, key or revocation list file, and explains why if it cannot be read.
final class TlsFileReader {

    /// Far above any real chain or key. Limits the read if the path points to a device or a log by
    /// mistake.
    private static final int MAX_BYTES = 1 << 20;

    private TlsFileReader() {}

    /// @param key the configuration key, for error messages
    static byte[] read(String key, Path file) throws InvalidFileException {
        try {
            OperatorFile found = new OperatorFile(file);
            if (found.isDirectory()) {
                throw new InvalidFileException(key, file, "is a directory");
            }
            return found.read(MAX_BYTES);
        } catch (NoSuchFileException missing) {
            throw new InvalidFileException(key, file, "does not exist", missing);
        } catch (AccessDeniedException denied) {
            throw new InvalidFileException(key, file, "is not readable by this user", denied);
        } catch (IOException e) {
            throw new InvalidFileException(key, file, "cannot be read: " + e.getMessage(), e);
        }
    }
}
