package io.mainstay.platform.real;

import io.mainstay.common.memory.MemoryTree;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/// Creates the [Platform] of a running node.
public final class RealPlatform {

    private RealPlatform() {}

    /// @param dataDirectory created if missing, with owner-only permissions
    public static Platform at(Path dataDirectory) throws IOException {
        return at(dataDirectory, MemoryTree.ofJvm(0));
    }

    public static Platform at(Path dataDirectory, MemoryTree memory) throws IOException {
        long seed = ByteBuffer.wrap(Secrets.bytes(Long.BYTES)).getLong();
        return new Platform(
                new SystemClock(),
                threadSafe(new SplittableRandom(seed)),
                new FileDisk(dataDirectory),
                new SystemThreads(),
                memory);
    }

    /// Without the lock, two threads could draw the same id.
    private static RandomGenerator threadSafe(SplittableRandom random) {
        return () -> {
            synchronized (random) {
                return random.nextLong();
            }
        };
    }
}
