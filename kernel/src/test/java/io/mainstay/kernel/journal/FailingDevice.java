package io.mainstay.kernel.journal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// An ext4 file system whose device cannot write when its backing store is full: a sparse file on a small tmpfs, as a loop device.
///
/// Without root and loop devices the test is skipped with the command that failed.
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
        FailingDevice device = new FailingDevice(directory);
        Files.createDirectory(device.store);
        Files.createDirectory(device.mounted);
        device.runOrSkip("mount", "-t", "tmpfs", "-o", "size=" + STORE_MIB + "m", "none", device.store);
        try {
            device.runOrSkip("truncate", "-s", "64M", device.image);
            // No journal of its own: the blocks that fail are those of files.
            device.runOrSkip("mkfs.ext4", "-q", "-O", "^has_journal", device.image);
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

    /// What a command said that failed; empty if it did not.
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

    /// Where the file system is.
    Path directory() {
        return mounted;
    }

    /// From now on nothing can be written but where something other than zeros lies. A write must be larger than one request to the device (1 MiB or so) to fail:
    /// the device calls a request done of which only the first page had room.
    void fail() throws IOException, InterruptedException {
        runOrSkip("sync", "-f", mounted);
        runOrSkip("fallocate", "--dig-holes", image);
        run("dd", "if=/dev/urandom", "of=" + store.resolve("filler"), "bs=4k");
    }

    void repair() throws IOException {
        Files.delete(store.resolve("filler"));
    }

    /// As a start of the machine: what is in memory only is gone.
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
