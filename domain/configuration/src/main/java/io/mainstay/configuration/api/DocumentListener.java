package io.mainstay.configuration.api;

/// The documents that one connection or long poll listens to. Local to its node. Thread-safe.
public interface DocumentListener extends AutoCloseable {
    enum Status {
        /// There is nothing to reload now. The callback reports the next difference.
        UNCHANGED,
        /// The client should reload the document. The callback reports only later changes.
        CHANGED,
        /// Not registered: the listener or the node has too many keys, or the key is too long.
        LIMIT
    }

    /// Listens to a key, which need not exist, and records the version that the client has. No change is
    /// lost between the comparison and the registration. Call it again when the client has reloaded.
    ///
    /// Needs no [Documents#read]: a node that is behind defers the comparison until it has caught up.
    ///
    /// @param md5 empty if the client has no version
    Status listen(DocumentKey key, String md5);

    void unlisten(DocumentKey key);

    @Override
    void close();
}
