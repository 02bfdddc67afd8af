package io.mainstay.platform;

import java.io.IOException;
import java.util.List;

/// A bucket of an object store, such as S3. Thread-safe. Every call blocks, for a bounded time.
///
/// A timeout throws [java.io.InterruptedIOException]. A write that fails may still take effect, even much later.
public interface ObjectStore {

    /// Creates or replaces an object atomically.
    void put(String key, byte[] content) throws IOException;

    /// Reads exactly `length` bytes.
    ///
    /// @throws MissingObjectException if the object or that part of it does not exist
    byte[] get(String key, long position, int length) throws IOException;

    /// Deletes the object if it exists.
    void delete(String key) throws IOException;

    /// Returns the keys that start with `prefix`, sorted.
    List<String> list(String prefix) throws IOException;

    /// Like [#list], for the keys that sort after `after`.
    default List<String> listAfter(String prefix, String after) throws IOException {
        return list(prefix).stream().filter(key -> key.compareTo(after) > 0).toList();
    }

    /// The store would reject the same request again.
    final class RejectedException extends IOException {
        private static final long serialVersionUID = 1;

        public RejectedException(String message) {
            super(message);
        }
    }

    /// The store responded, but does not have the requested bytes.
    final class MissingObjectException extends IOException {
        private static final long serialVersionUID = 1;

        public MissingObjectException(String key) {
            super("object " + key + " is missing or truncated");
        }
    }
}
