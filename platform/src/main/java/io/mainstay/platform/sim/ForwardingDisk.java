package io.mainstay.platform.sim;

import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/// Delegates every call to another disk. A test overrides the methods that should differ.
public class ForwardingDisk implements Disk {

    private final Disk disk;

    protected ForwardingDisk(Disk disk) {
        this.disk = disk;
    }

    @Override
    public File open(String name, boolean create) throws IOException {
        return disk.open(name, create);
    }

    @Override
    public boolean exists(String name) throws IOException {
        return disk.exists(name);
    }

    @Override
    public List<String> list(String directory) throws IOException {
        return disk.list(directory);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public boolean link(String existing, String name) throws IOException {
        return disk.link(existing, name);
    }

    @Override
    public boolean hasOtherLinks(String name) throws IOException {
        return disk.hasOtherLinks(name);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        disk.syncDirectory(directory);
    }

    @Override
    public long usableBytes() throws IOException {
        return disk.usableBytes();
    }

    @Override
    public long totalBytes() throws IOException {
        return disk.totalBytes();
    }

    @Override
    public @Nullable Closeable tryLock(String name) throws IOException {
        return disk.tryLock(name);
    }

    @Override
    public String describe(String name) {
        return disk.describe(name);
    }

    /// Delegates every call to another open file.
    public static class ForwardingFile implements File {

        private final File file;

        protected ForwardingFile(File file) {
            this.file = file;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            file.write(source, position);
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return file.read(target, position);
        }

        @Override
        public boolean isInMemory(long position, int bytes) {
            return file.isInMemory(position, bytes);
        }

        @Override
        public long size() throws IOException {
            return file.size();
        }

        @Override
        public void truncate(long size) throws IOException {
            file.truncate(size);
        }

        @Override
        public boolean reserve(long bytes) throws IOException {
            return file.reserve(bytes);
        }

        @Override
        public void sync() throws IOException {
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
