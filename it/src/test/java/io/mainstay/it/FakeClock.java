package io.mainstay.it;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/// The clock of a process that runs under libfaketime.
public final class FakeClock {
    private final Path home;

    /// @param home a directory for the offset and the wrapper
    public FakeClock(Path home) throws IOException {
        this.home = Files.createDirectories(home);
        set("+0");
    }

    /// Steps the clock within a second.
    ///
    /// @param offset from the machine's clock, such as `+30d`, `-2h` or `+45`
    public void set(String offset) throws IOException {
        Files.move(
                Files.writeString(home.resolve("offset.new"), offset),
                home.resolve("offset"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /// Returns an executable that runs `java` with this clock.
    public Path wrap(Path java) throws IOException {
        Path wrapper =
                Files.writeString(
                        home.resolve("java"),
                        """
                #!/bin/sh
                LD_PRELOAD='%s'
                export LD_PRELOAD FAKETIME_TIMESTAMP_FILE='%s' FAKETIME_CACHE_DURATION=1
                export FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0
                exec '%s' "$@"
                """
                                .formatted(
                                        TestTools.require("libfaketime"),
                                        home.resolve("offset"),
                                        java));
        return Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwx------"));
    }
}
