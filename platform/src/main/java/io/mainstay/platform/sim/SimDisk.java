package io.mainstay.platform.sim;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// An in-memory disk that tracks visible and durable state separately.
///
/// - [#powerCut] loses data that no [File#sync()] covered: any subset of the writes survives, torn
///   at 512-byte sectors. It also loses directory changes that no [#syncDirectory(String)] covered:
///   any subset of the creates, renames and deletes survives, in order.
/// - [#killProcess()] loses nothing, since the operating system has the data.
/// - A [failed][#failNextSync()] sync leaves its data visible, but no later sync writes it, as on
///   Linux. The next power failure loses it.
///
/// After a power failure or a kill, files opened earlier throw, and the disk can be reopened.
/// Thread-safe: all state is guarded by the disk.
public final class SimDisk implements Disk {

    private static final long MAX_FILE_BYTES = 1L << 30;

    private final TreeMap<String, SimInode> visible = new TreeMap<>();
    private final TreeMap<String, SimInode> durable = new TreeMap<>();
    private final List<DirectoryChange> unsynced = new ArrayList<>();
    private final Set<String> locks = new HashSet<>();
    private final long totalBytes;
    private long usedByOthers;
    private boolean supportsLinks = true;
    private int incarnation;
    private boolean failNextSync;
    private boolean failNextWrite;
    private boolean failsDeletions;
    private long syncs;

    /// @param totalBytes the size of the disk; a write that does not fit fails as on a full file
    ///     system
    public SimDisk(long totalBytes) {
        this.totalBytes = totalBytes;
    }

    /// Simulates a power failure. Unsynced changes survive at random.
    public synchronized void powerCut(RandomGenerator random) {
        double survivalRate = random.nextDouble();
        for (DirectoryChange change : unsynced) {
            if (random.nextDouble() < survivalRate) {
                change.apply(durable);
            }
        }
        Set<SimInode> nodes = new HashSet<>();
        for (SimInode node : durable.values()) {
            if (nodes.add(node)) {
                node.powerCut(random);
            }
        }
        visible.clear();
        visible.putAll(durable);
        unsynced.clear();
        killProcess();
    }

    /// Simulates a process crash. The next process sees everything that was written.
    public synchronized void killProcess() {
        incarnation++;
        locks.clear();
        failNextSync = false;
        failNextWrite = false;
    }

    /// Makes the next file sync fail. The data that it covered becomes durable only if it is
    /// rewritten.
    public synchronized void failNextSync() {
        failNextSync = true;
    }

    /// Makes the next file write fail.
    public synchronized void failNextWrite() {
        failNextWrite = true;
    }

    /// Sets the space that other programs' files use.
    public synchronized void setUsedByOthers(long bytes) {
        usedByOthers = bytes;
    }

    /// Returns the number of successful file syncs.
    public synchronized long syncs() {
        return syncs;
    }

    /// Returns the visible content of a file.
    public synchronized byte[] content(String name) throws IOException {
        return node(name).content();
    }

    /// Replaces the content of a file durably, and creates the file if necessary. Tests use this to
    /// corrupt a file.
    public synchronized void replace(String name, byte[] bytes) {
        SimInode node = visible.computeIfAbsent(name, missing -> new SimInode());
        durable.put(name, node);
        node.replace(bytes);
    }

    /// Returns an independent disk with the same files, all durable.
    public synchronized SimDisk copy() {
        SimDisk copy = new SimDisk(totalBytes);
        visible.forEach((name, node) -> copy.visible.put(name, node.copy()));
        copy.durable.putAll(copy.visible);
        return copy;
    }

    @Override
    public synchronized File open(String name, boolean create) throws IOException {
        SimInode node = visible.get(name);
        if (node == null) {
            if (!create) {
                throw new FileNotFoundException(describe(name));
            }
            node = new SimInode();
            change(new DirectoryChange(node, null, name));
        }
        return new OpenFile(name, node, incarnation);
    }

    @Override
    public synchronized boolean exists(String name) {
        return visible.containsKey(name);
    }

    @Override
    public synchronized List<String> list(String directory) {
        List<String> names = new ArrayList<>();
        for (String name : visible.keySet()) {
            if (directoryOf(name).equals(directory)) {
                names.add(name.substring(name.lastIndexOf('/') + 1));
            }
        }
        return names;
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        if (failsDeletions) {
            throw new IOException(name + ": Operation not permitted");
        }
        SimInode node = visible.get(name);
        if (node != null) {
            change(new DirectoryChange(node, name, null));
        }
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        change(new DirectoryChange(node(from), from, to));
    }

    /// Lets [#link] fail, as on a file system without hard links.
    public synchronized void setFailsDeletions(boolean fails) {
        failsDeletions = fails;
    }

    public synchronized void setSupportsLinks(boolean supports) {
        supportsLinks = supports;
    }

    @Override
    public synchronized boolean link(String existing, String name) throws IOException {
        if (!supportsLinks || exists(name)) {
            return false;
        }
        change(new DirectoryChange(node(existing), null, name));
        return true;
    }

    @Override
    public synchronized boolean hasOtherLinks(String name) throws IOException {
        return Collections.frequency(visible.values(), node(name)) > 1;
    }

    private void change(DirectoryChange change) {
        change.apply(visible);
        unsynced.add(change);
    }

    @Override
    public synchronized void syncDirectory(String directory) {
        unsynced.removeIf(
                change -> {
                    boolean touches = change.touches(directory);
                    if (touches) {
                        change.apply(durable);
                    }
                    return touches;
                });
    }

    @Override
    public synchronized long usableBytes() {
        long used = usedByOthers;
        for (SimInode node : new HashSet<>(visible.values())) {
            used += node.size();
        }
        return Math.max(0, totalBytes - used);
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public synchronized @Nullable Closeable tryLock(String name) {
        int owner = incarnation;
        if (!locks.add(name)) {
            return null;
        }
        return () -> unlock(name, owner);
    }

    private synchronized void unlock(String name, int owner) {
        if (owner == incarnation) {
            locks.remove(name);
        }
    }

    @Override
    public String describe(String name) {
        return "sim:" + name;
    }

    private SimInode node(String name) throws FileNotFoundException {
        SimInode node = visible.get(name);
        if (node == null) {
            throw new FileNotFoundException(describe(name));
        }
        return node;
    }

    private static String directoryOf(String name) {
        int slash = name.lastIndexOf('/');
        return slash < 0 ? "" : name.substring(0, slash);
    }

    /// A create (`from` is `null`), a delete (`to` is `null`) or a rename.
    private record DirectoryChange(SimInode node, @Nullable String from, @Nullable String to) {

        void apply(TreeMap<String, SimInode> names) {
            if (from != null && !names.remove(from, node)) {
                // An earlier change of this name did not survive, so this one does not either. The
                // file is not lost.
                return;
            }
            if (to != null) {
                names.put(to, node);
            }
        }

        boolean touches(String directory) {
            return (from != null && directoryOf(from).equals(directory))
                    || (to != null && directoryOf(to).equals(directory));
        }
    }

    private final class OpenFile implements File {
        private final String name;
        private final SimInode node;
        private final int openedIn;
        private boolean closed;

        OpenFile(String name, SimInode node, int openedIn) {
            this.name = name;
            this.node = node;
            this.openedIn = openedIn;
        }

        private void checkOpen() throws IOException {
            if (closed || openedIn != incarnation) {
                throw new IOException(describe(name) + " is closed");
            }
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            synchronized (SimDisk.this) {
                checkOpen();
                if (failNextWrite) {
                    failNextWrite = false;
                    throw new IOException("Input/output error");
                }
                long growth = position + source.remaining() - node.size();
                if (position + source.remaining() > MAX_FILE_BYTES || growth > usableBytes()) {
                    throw new IOException("No space left on device");
                }
                byte[] bytes = new byte[source.remaining()];
                source.get(bytes);
                node.write(bytes, (int) position);
            }
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            synchronized (SimDisk.this) {
                checkOpen();
                if (position >= node.size()) {
                    return 0;
                }
                byte[] bytes = new byte[target.remaining()];
                int count = node.read(bytes, (int) position);
                target.put(bytes, 0, count);
                return count;
            }
        }

        @Override
        public long size() throws IOException {
            synchronized (SimDisk.this) {
                checkOpen();
                return node.size();
            }
        }

        @Override
        public void truncate(long size) throws IOException {
            synchronized (SimDisk.this) {
                checkOpen();
                node.truncate((int) Math.min(size, node.size()));
            }
        }

        @Override
        public boolean reserve(long bytes) throws IOException {
            synchronized (SimDisk.this) {
                checkOpen();
                boolean fits = bytes <= Math.min(MAX_FILE_BYTES, usableBytes());
                if (fits) {
                    node.write(new byte[(int) bytes], 0);
                }
                return fits;
            }
        }

        @Override
        public void sync() throws IOException {
            synchronized (SimDisk.this) {
                checkOpen();
                if (failNextSync) {
                    failNextSync = false;
                    node.failSync();
                    throw new IOException("Input/output error");
                }
                node.sync();
                syncs++;
            }
        }

        @Override
        public void close() {
            synchronized (SimDisk.this) {
                closed = true;
            }
        }
    }
}
