package io.mainstay.it.cluster;

import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.network.TestHost;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/// A file system of its own for one node's data, which a test can fill. It is a tmpfs in the
/// node's mount namespace, and ends with the process.
final class SmallDisk {

    /// Settings for all nodes. The watermark is half the size of this disk.
    static final String[] SETTINGS = {"disk.watermark-bytes=256MiB", "journal.segment-bytes=16MiB"};

    private static final int MIB = 1 << 20;
    private static final String UNSHARE = "unshare --mount --map-root-user";

    private final Path home;

    /// @param home the node's directory
    SmallDisk(Path home) {
        this.home = home;
    }

    /// Whether this system lets a process mount a tmpfs for itself.
    static boolean isPossible() throws InterruptedException {
        try {
            return new ProcessBuilder("sh", "-c", UNSHARE + " mount -t tmpfs tmpfs /tmp")
                            .start()
                            .waitFor()
                    == 0;
        } catch (IOException noShell) {
            return false;
        }
    }

    /// Returns a host whose node has its data directory on this disk.
    TestHost host() throws IOException {
        Path data = Files.createDirectories(home.resolve("data"));
        Path java = home.resolve("java-with-small-disk");
        Files.writeString(
                java,
                """
                #!/bin/sh
                exec %s sh -c 'mount -t tmpfs -o size=512m tmpfs "$0" && exec "$@"' '%s' '%s' "$@"
                """
                        .formatted(UNSHARE, data, JavaProcess.sameJava()));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        return new TestHost(java, List.of(), "127.0.0.1", "127.0.0.1:" + ReservedPorts.reserve());
    }

    /// Brings the free space below the watermark.
    void fill(NodeProcess node) throws IOException {
        write(node, 300);
    }

    /// Uses up all free space.
    void exhaust(NodeProcess node) {
        try {
            write(node, 512);
        } catch (IOException noSpace) {
            return;
        }
        throw new AssertionError("the disk took more than its size");
    }

    private void write(NodeProcess node, int mebibytes) throws IOException {
        byte[] block = new byte[MIB];
        try (OutputStream out = Files.newOutputStream(ballast(node))) {
            for (int i = 0; i < mebibytes; i++) {
                out.write(block);
            }
        }
    }

    void free(NodeProcess node) throws IOException {
        Files.delete(ballast(node));
    }

    private Path ballast(NodeProcess node) {
        return Path.of(
                "/proc/" + node.process().pid() + "/root" + home.toAbsolutePath(),
                "data",
                "ballast");
    }
}
