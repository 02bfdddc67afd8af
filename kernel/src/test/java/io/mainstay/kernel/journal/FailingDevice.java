package io.mainstay.kernel.journal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// An ext4 file system whose device fails writes once its backing store is full. It is a loop
/// device over a sparse file on a small tmpfs.
///
/// Without root or loop devices, the test is skipped and reports the command that failed.
final class FailingDevice implements AutoCloseable {

    private static final int STORE_MIB = 24;

    private final Path store;
    private final Path image;
    private final Path mounted;

    private FailingDevice(Path directory) {
        this.store = directory.resolve("store");
        this.image = store.resolve("image");
        this.mounted = directory.resolve("mounted");
    }

    static FailingDevice create(Path directory) throws IOException, InterruptedException {
        TestTools.requireAll("mount", "umount", "fallocate");
        String mkfs = TestTools.require("mkfs.ext4");
        FailingDevice device = new FailingDevice(directory);
        Files.createDirectory(device.store);
        Files.createDirectory(device.mounted);
        device.runOrSkip(
                "mount", "-t", "tmpfs", "-o", "size=" + STORE_MIB + "m", "none", device.store);
        try {
            device.runOrSkip("truncate", "-s", "64M", device.image);
            // No ext4 journal, so that only file data blocks fail.
            device.runOrSkip(mkfs, "-q", "-O", "^has_journal", device.image);
            device.mount();
        } catch (RuntimeException | Error | IOException e) {
            run("umount", device.store);
            throw e;
        }
        return device;
    }

    private void runOrSkip(Object... command) throws IOException, InterruptedException {
        String failure = run(command);
        assumeTrue(
                failure.isEmpty(),
                () -> "no file system that fails can be made here: " + List.of(command) + failure);
    }

    /// Runs a command. Returns its output if it failed; otherwise empty.
    private static String run(Object... command) throws IOException, InterruptedException {
        List<String> words = java.util.Arrays.stream(command).map(Object::toString).toList();
        Process process;
        try {
            process = new ProcessBuilder(words).redirectErrorStream(true).start();
        } catch (IOException e) {
            return ": " + e.getMessage();
        }
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return process.waitFor() == 0 ? "" : ": " + said.strip();
    }

    private void mount() throws IOException, InterruptedException {
        runOrSkip("mount", "-o", "loop", image, mounted);
    }

    /// Returns the mount point.
    Path directory() {
        return mounted;
    }

    /// Makes all further writes fail, except to blocks that hold non-zero data. To fail, a write
    /// must be larger than one device request (about 1 MiB), because the device reports success if
    /// only the first page had room.
    void fail() throws IOException, InterruptedException {
        runOrSkip("sync", "-f", mounted);
        runOrSkip("fallocate", "--dig-holes", image);
        run("dd", "if=/dev/urandom", "of=" + store.resolve("filler"), "bs=4k");
    }

    void repair() throws IOException {
        Files.delete(store.resolve("filler"));
    }

    /// Simulates a reboot, which drops the page cache.
    void reboot() throws IOException, InterruptedException {
        runOrSkip("umount", mounted);
        mount();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        run("umount", "--lazy", mounted);
        run("umount", "--lazy", store);
    }
}
