package io.mainstay.kernel.directory;

import io.mainstay.platform.Disk;
import io.mainstay.platform.sim.ForwardingDisk;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A disk that accepts a given number of changes and fails all later ones, as if the process had
/// crashed there.
final class StoppingDisk extends ForwardingDisk {

    private int left;

    /// @param changes the number of changes to accept
    StoppingDisk(Disk disk, int changes) {
        super(disk);
        this.left = changes;
    }

    boolean isStopped() {
        return left < 0;
    }

    private void change() throws IOException {
        if (left >= 0) {
            left--;
        }
        if (left < 0) {
            throw new IOException("the process ended");
        }
    }

    @Override
    public File open(String name, boolean create) throws IOException {
        if (create) {
            change();
        }
        return new StoppingFile(super.open(name, create));
    }

    @Override
    public void delete(String name) throws IOException {
        change();
        super.delete(name);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        change();
        super.rename(from, to);
    }

    @Override
    public void syncDirectory(String directory) throws IOException {
        change();
        super.syncDirectory(directory);
    }

    private final class StoppingFile extends ForwardingFile {

        StoppingFile(File file) {
            super(file);
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            change();
            super.write(source, position);
        }

        @Override
        public void truncate(long size) throws IOException {
            change();
            super.truncate(size);
        }

        @Override
        public void sync() throws IOException {
            change();
            super.sync();
        }
    }
}
