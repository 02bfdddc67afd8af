package io.mainstay.packaging;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// Checks a test's prerequisites. A missing one skips the test on a developer's machine, and fails
/// it in a full check.
final class RequiredTools {

    private RequiredTools() {}

    static void require(boolean available, String what) {
        if (!available && "true".equals(System.getenv("MAINSTAY_CI"))) {
            throw new IllegalStateException("needed: " + what);
        }
        assumeTrue(available, what);
    }

    static void require(String tool) {
        require(
                Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(directory -> Files.isExecutable(Path.of(directory, tool))),
                tool);
    }

    static void requireRootAnd(String... tools) {
        require(InstalledDistribution.isRoot(), "root");
        Arrays.stream(tools).forEach(RequiredTools::require);
    }
}
