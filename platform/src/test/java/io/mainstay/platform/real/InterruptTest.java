package io.mainstay.platform.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.platform.Disk;
import io.mainstay.platform.Threads;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.function.BiFunction;

/// An interrupt closes a `FileChannel` for all its users, so none may reach a thread that uses
/// files.
class InterruptTest {

    @TempDir Path directory;

    private final SystemThreads threads = new SystemThreads();

    @Test
    void stoppingAPeriodicTaskLeavesItsFilesOpen() throws Exception {
        stopWhileRunning((name, body) -> threads.every(name, Duration.ofMillis(1), body));
    }

    @Test
    void joiningAThreadLeavesItsFilesOpen() throws Exception {
        stopWhileRunning(threads::start);
    }

    private void stopWhileRunning(BiFunction<String, Runnable, Threads.Handle> start)
            throws Exception {
        Thread test = Thread.currentThread();
        CountDownLatch began = new CountDownLatch(1);
        try (Disk.File file = new FileDisk(directory).open("d/a", true)) {
            Threads.Handle running =
                    start.apply(
                            "reads",
                            () -> {
                                began.countDown();
                                while (test.getState() != Thread.State.TIMED_WAITING) {
                                    Thread.onSpinWait();
                                }
                                read(file);
                            });
            began.await();
            running.close();
            file.write(ByteBuffer.allocate(10), 0);
            assertThat(file.size()).isEqualTo(10);
        }
    }

    private static void read(Disk.File file) {
        try {
            file.read(ByteBuffer.allocate(10), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aPendingInterruptClosesNoFileAndStaysPending() throws IOException {
        FileDisk disk = new FileDisk(directory);
        try (Disk.File file = disk.open("d/a", true)) {
            Thread.currentThread().interrupt();
            file.write(ByteBuffer.allocate(10), 0);
            file.sync();
            disk.syncDirectory("d");
            assertThat(file.read(ByteBuffer.allocate(20), 0)).isEqualTo(10);
            assertThat(file.size()).isEqualTo(10);
            assertThat(Thread.interrupted()).isTrue();
        }
    }
}
