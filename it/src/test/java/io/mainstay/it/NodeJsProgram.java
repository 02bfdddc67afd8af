package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A Node.js program, with the packages of its lock file installed by npm.
public record NodeJsProgram(Path directory) {
    private static final int INSTALL_MINUTES = 3;

    /// Copies the program and installs its dependencies. If npm is missing, skips the test, or
    /// fails it in CI.
    ///
    /// @param sources the directory with `client.js`, `package.json` and `package-lock.json`
    public static NodeJsProgram install(Path sources, Path directory) throws Exception {
        TestTools.require("node");
        String npm = TestTools.require("npm");
        for (String file : List.of("package.json", "package-lock.json", ".npmrc", "client.js")) {
            Files.copy(sources.resolve(file), directory.resolve(file));
        }
        Path log = directory.resolve("npm.log");
        NodeJsProgram installed = new NodeJsProgram(directory);
        Process install = installed.start(log, List.of(npm, "ci"));
        assertThat(install.waitFor(INSTALL_MINUTES, TimeUnit.MINUTES)).as("npm ends").isTrue();
        assertThat(install.exitValue()).as(Files.readString(log)).isZero();
        return installed;
    }

    /// @param log the file that receives the program's output
    public Process run(Path log, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(TestTools.require("node")));
        command.addAll(List.of(arguments));
        return start(log, command);
    }

    private Process start(Path log, List<String> command) throws IOException {
        return new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }
}
