package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.network.TestHost;
import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// A file system of its own for one node's data, which a test can fill. It is a tmpfs in a
/// mount namespace that the node enters, so it survives the node's restarts.
public final class SmallDisk implements AutoCloseable {

    /// Settings for all nodes. The watermark is half the default size of this disk.
    public static final String[] SETTINGS = {
        "disk.watermark-bytes=256MiB", "journal.segment-bytes=16MiB"
    };

    private static final int MIB = 1 << 20;
    private static final String UNSHARE = "unshare --mount --map-root-user";

    private final Path home;

    private final int sizeMib;

    /// Keeps the namespace alive. It exits with this JVM, which holds its standard input.
    private final Process holder;

    public SmallDisk(Path home) throws IOException {
        this(home, 512);
    }

    /// @param home the node's directory
    public SmallDisk(Path home, int sizeMib) throws IOException {
        this.home = home;
        this.sizeMib = sizeMib;
        Path data = Files.createDirectories(home.resolve("data"));
        String script =
                "exec %s sh -c 'mount -t tmpfs -o size=%dm tmpfs \"$0\" && echo mounted && exec cat' '%s'"
                        .formatted(UNSHARE, sizeMib, data);
        holder = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start();
        assertThat(holder.inputReader(UTF_8).readLine()).isEqualTo("mounted");
    }

    /// Whether this system lets a process mount a tmpfs for itself. Skips the test if a tool is
    /// missing.
    public static boolean isPossible() throws InterruptedException {
        TestTools.requireAll("unshare", "nsenter", "mount");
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
    public TestHost host() throws IOException {
        return attachTo(TestHost.local());
    }

    public TestHost attachTo(TestHost host) throws IOException {
        Path java = home.resolve("java-with-small-disk");
        Files.writeString(
                java,
                """
                #!/bin/sh
                exec nsenter --target %d --user --mount --preserve-credentials --wd '%s' "$@"
                """
                        .formatted(holder.pid(), host.java()));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
        return new TestHost(java, host.flags(), host.address(), host.peerAddress());
    }

    /// Brings the free space below the watermark.
    public void fill() throws IOException {
        write(sizeMib - 212);
    }

    /// Uses up all free space.
    public void exhaust() {
        try {
            write(sizeMib);
        } catch (IOException noSpace) {
            return;
        }
        throw new AssertionError("the disk took more than its size");
    }

    private void write(int mebibytes) throws IOException {
        byte[] block = new byte[MIB];
        try (OutputStream out = Files.newOutputStream(ballast())) {
            for (int i = 0; i < mebibytes; i++) {
                out.write(block);
            }
        }
    }

    /// Whether the free space is above the watermark of [#SETTINGS].
    public boolean hasSpace() {
        return ballast().getParent().toFile().getUsableSpace() >= 256L * MIB;
    }

    public void free() throws IOException {
        Files.deleteIfExists(ballast());
    }

    @Override
    public void close() {
        holder.destroy();
    }

    private Path ballast() {
        return data().resolve("ballast");
    }

    /// Returns the node's data directory as this process can reach it.
    public Path data() {
        return Path.of("/proc/" + holder.pid() + "/root" + home.toAbsolutePath(), "data");
    }
}
