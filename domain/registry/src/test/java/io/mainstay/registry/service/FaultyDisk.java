package io.mainstay.registry.service;

import io.mainstay.platform.Disk;
import io.mainstay.platform.sim.ForwardingDisk;

import java.io.IOException;

/// A real disk that a test can make report that it is full, or fail its next sync.
final class FaultyDisk extends ForwardingDisk {

    volatile boolean full;
    volatile boolean failsToSync;

    FaultyDisk(Disk disk) {
        super(disk);
    }

    @Override
    public File open(String name, boolean create) throws IOException {
        return new ForwardingFile(super.open(name, create)) {
            @Override
            public void sync() throws IOException {
                if (failsToSync) {
                    throw new IOException("Input/output error");
                }
                super.sync();
            }
        };
    }

    @Override
    public long usableBytes() throws IOException {
        return full ? 0 : super.usableBytes();
    }
}
