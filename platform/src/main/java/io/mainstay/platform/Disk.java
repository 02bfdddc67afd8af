package io.mainstay.platform;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// The files under one data directory. Names are relative paths with `/`, and never come from
/// untrusted input.
///
/// On a power failure, the simulated disk loses whatever was not synced: data without
/// [File#sync()], and directory entries without [#syncDirectory(String)].
public interface Disk {

    /// Opens for reading and writing; creates the file (and its directories) if `create`.
    File open(String name, boolean create) throws IOException;

    boolean exists(String name) throws IOException;

    /// Names of the files (not directories) directly in `directory`, sorted; empty if there is no
    /// such directory.
    List<String> list(String directory) throws IOException;

    void delete(String name) throws IOException;

    /// Renames a file and atomically replaces the target. Durable after [#syncDirectory(String)] of
    /// both directories.
    void rename(String from, String to) throws IOException;

    /// Creates a hard link to a file. Durable after [#syncDirectory(String)] of the new name's directory.
    ///
    /// @return false if the file system cannot link these names, or does not count links
    boolean link(String existing, String name) throws IOException;

    /// Whether a file has more than one name.
    boolean hasOtherLinks(String name) throws IOException;

    void syncDirectory(String directory) throws IOException;

    /// Returns the free space available to this process.
    long usableBytes() throws IOException;

    /// Returns the size of the file system.
    long totalBytes() throws IOException;

    /// Locks the directory for this process until the result is closed. Returns `null` if another
    /// process holds the lock.
    @org.jspecify.annotations.Nullable
    Closeable tryLock(String name) throws IOException;

    /// Returns the location of `name`, for messages.
    String describe(String name);

    /// An open file. Positions are byte counts from its start. Reads and [#sync()] may run
    /// concurrently with one writer.
    ///
    /// In a running node, only threads from [Threads] may use it, because interrupting a thread
    /// inside one of these calls closes the file for all users. An interrupt that was already
    /// pending is harmless.
    interface File extends Closeable {

        /// Writes all remaining bytes at `position`.
        void write(ByteBuffer source, long position) throws IOException;

        /// Reads until `target` is full or the file ends; returns the bytes read (0 at the end).
        int read(ByteBuffer target, long position) throws IOException;

        /// Whether these bytes are currently in the page cache; false if unknown.
        default boolean isInMemory(long position, int bytes) {
            return false;
        }

        long size() throws IOException;

        void truncate(long size) throws IOException;

        /// Allocates `bytes` for an empty file without writing them; they read as zeros. Syncing
        /// the first write to such a range is slower than syncing an overwrite.
        ///
        /// @return false if the disk does not support this or lacks the space; the file is then
        ///     unchanged
        boolean reserve(long bytes) throws IOException;

        /// Calls `fdatasync`: all bytes written before the call are durable on return.
        ///
        /// After an exception, the state of all bytes written since the last successful sync is
        /// unknown, and a successful retry proves nothing. Linux marks the unwritten pages as clean
        /// and serves them to readers, including later processes, until a reboot. Only bytes that
        /// are rewritten are synced again.
        void sync() throws IOException;

        @Override
        void close() throws IOException;
    }
}
