package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.testkit.network.TestHost;
import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

/// Delays the fsyncs of one node, through a preloaded library.
public final class SlowDisk {
    /// The size of the file `DELAY` is the delay in milliseconds.
    private static final String LIBRARY =
            """
            #include <sys/stat.h>
            #include <sys/syscall.h>
            #include <unistd.h>
            static int delayed(long call, int fd) {
                struct stat delay;
                if (stat(DELAY, &delay) == 0) usleep(delay.st_size * 1000);
                return syscall(call, fd);
            }
            int fsync(int fd) { return delayed(SYS_fsync, fd); }
            int fdatasync(int fd) { return delayed(SYS_fdatasync, fd); }
            """;

    private final Path home;

    /// @param home a directory for the library and the wrapper
    public SlowDisk(Path home) throws IOException {
        this.home = Files.createDirectories(home);
    }

    public void setDelayMs(int delayMs) throws IOException {
        Files.write(home.resolve("delay"), new byte[delayMs]);
    }

    public TestHost attachTo(TestHost host) throws IOException, InterruptedException {
        Path library = home.resolve("slow.so");
        Process gcc =
                new ProcessBuilder(
                                TestTools.require("gcc"),
                                "-shared",
                                "-fPIC",
                                "-DDELAY=\"" + home.resolve("delay") + "\"",
                                "-o",
                                library.toString(),
                                Files.writeString(home.resolve("slow.c"), LIBRARY).toString())
                        .redirectErrorStream(true)
                        .start();
        String output = new String(gcc.getInputStream().readAllBytes(), UTF_8);
        assertThat(gcc.waitFor()).as(output).isZero();
        Path java =
                Files.writeString(
                        home.resolve("java"),
                        "#!/bin/sh\nLD_PRELOAD='%s' exec '%s' \"$@\"\n"
                                .formatted(library, host.java()));
        Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwx------"));
        return new TestHost(java, host.flags(), host.address(), host.peerAddress());
    }
}
