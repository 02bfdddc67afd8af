package io.mainstay.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.main.AdminCliMain;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import picocli.CommandLine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The launcher delegates some commands to a smaller program. That program must have them, and they
/// must be the same as in the full program.
class LauncherTest {

    private static final Path LAUNCHER = Path.of("../packaging/src/main/program/bin/mainstay");

    private static Set<String> commands(CommandLine program) {
        return program.getSubcommands().keySet();
    }

    @Test
    void everyDelegatedCommandExists() throws IOException {
        String launcher = Files.readString(LAUNCHER);
        int begin = launcher.indexOf("    status | ");
        Set<String> given =
                new TreeSet<>(
                        Set.of(
                                launcher.substring(begin, launcher.indexOf(')', begin))
                                        .strip()
                                        .split(" \\| ")));
        given.addAll(List.of("user", "cluster"));

        assertThat(given).isEqualTo(new TreeSet<>(commands(AdminCliMain.commandLine())));
        given.remove("rehearse");
        assertThat(
                        commands(
                                Main.commandLine(
                                        config -> {
                                            throw new IOException("not started here");
                                        })))
                .containsAll(given);
    }

    /// Returns the command that the launcher would run, or its error message.
    private static String launchedCommand(Path program, String collector) throws Exception {
        return launchedCommand(program, collector, List.of("start"));
    }

    private static String launchedCommand(Path program, String collector, List<String> command)
            throws Exception {
        return launchedCommand(program, Map.of("MAINSTAY_COLLECTOR", collector), command);
    }

    /// The launcher reads the container's limit from `cgroup` in the program's directory.
    private static String launchedCommand(
            Path program, Map<String, String> variables, List<String> command) throws Exception {
        Path java = program.resolve("runtime/bin/java");
        if (!Files.exists(java)) {
            Files.createDirectories(java.getParent());
            Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
            Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
            Files.createDirectories(program.resolve("bin"));
            Files.writeString(
                    program.resolve("bin/mainstay"),
                    Files.readString(LAUNCHER).replace("/sys/fs/cgroup", program + "/cgroup"));
        }
        ProcessBuilder launch =
                new ProcessBuilder("sh", program.resolve("bin/mainstay").toString());
        launch.command().addAll(command);
        launch.environment().keySet().removeIf(name -> name.contains("JAVA"));
        launch.environment().putAll(variables);
        Process process = launch.redirectErrorStream(true).start();
        String told = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).isEqualTo(told.startsWith("mainstay: ") ? 2 : 0);
        return told;
    }

    @Test
    void clusterUpGetsTheJvmFlagsOfANode(@TempDir Path program) throws Exception {
        assertThat(launchedCommand(program, "auto", List.of("cluster", "up")))
                .doesNotContain("TieredStopAtLevel")
                .isEqualTo(
                        launchedCommand(program, "auto").replace("Main start", "Main cluster up"));
    }

    @Test
    void subcommandsThatOnlyTheServerHasAreNotDelegated(@TempDir Path program) throws Exception {
        CommandLine full =
                Main.commandLine(
                        _ -> {
                            throw new IOException("not started here");
                        });
        for (CommandLine group : AdminCliMain.commandLine().getSubcommands().values()) {
            String name = group.getCommandName();
            for (String verb : commands(full.getSubcommands().getOrDefault(name, group))) {
                if (!commands(group).contains(verb)) {
                    assertThat(launchedCommand(program, "auto", List.of(name, verb)))
                            .contains(Main.class.getName());
                }
            }
        }
    }

    @Test
    void garbageCollectorIsSelectable(@TempDir Path program) throws Exception {
        assertThat(launchedCommand(program, "auto")).contains("Main start").doesNotContain("GC");
        assertThat(launchedCommand(program, "serial")).contains("-XX:+UseSerialGC");
        assertThat(launchedCommand(program, "g1")).contains("-XX:+UseG1GC");
        assertThat(launchedCommand(program, "z")).contains("-XX:+UseZGC");
        assertThat(launchedCommand(program, "epsilon"))
                .isEqualTo(
                        "mainstay: invalid MAINSTAY_COLLECTOR 'epsilon' (allowed: auto, serial, g1, z)\n");
    }

    private static String startWithMemory(Path program, String size) throws Exception {
        return launchedCommand(program, Map.of("MAINSTAY_MEMORY", size), List.of("start"));
    }

    @Test
    void oneFigureSizesTheHeapAndDirectMemory(@TempDir Path program) throws Exception {
        for (String size : List.of("2g", "2G", "2Gi", "2GiB", "2048m", "2048MiB")) {
            assertThat(startWithMemory(program, size))
                    .contains("-Xmx1447m -XX:MaxDirectMemorySize=289m -XX:+UseG1GC");
        }
        assertThat(startWithMemory(program, "512m"))
                .contains("-Xmx162m -XX:MaxDirectMemorySize=161m")
                .doesNotContain("GC");
        assertThat(startWithMemory(program, "1g"))
                .contains("-Xmx538m -XX:MaxDirectMemorySize=256m");
        assertThat(
                        launchedCommand(
                                program,
                                Map.of(
                                        "MAINSTAY_MEMORY",
                                        "2g",
                                        "MAINSTAY_JAVA_OPTS",
                                        "-XX:+UseZGC"),
                                List.of("start")))
                .doesNotContain("G1");
        assertThat(startWithMemory(program, "100g")).contains("-Xmx31744m");
        for (String size :
                List.of(
                        "2",
                        "1.5g",
                        "g",
                        "02g",
                        "511m",
                        "2 g",
                        "-2g",
                        "99999999999999999999g",
                        "2g;x",
                        "*")) {
            assertThat(startWithMemory(program, size))
                    .startsWith("mainstay: invalid MAINSTAY_MEMORY '" + size + "'");
        }
        assertThat(
                        launchedCommand(
                                program,
                                Map.of("MAINSTAY_MEMORY", "2g", "MAINSTAY_JAVA_OPTS", "-Xmx1g"),
                                List.of("start")))
                .startsWith("mainstay: invalid MAINSTAY_MEMORY");
    }

    @Test
    void theLimitOfAContainerSizesANodeWithoutSettings(@TempDir Path program) throws Exception {
        Path version1 =
                Files.createDirectories(program.resolve("cgroup/memory"))
                        .resolve("memory.limit_in_bytes");
        Path version2 = program.resolve("cgroup/memory.max");
        assertThat(startWithMemory(program, "")).doesNotContain("-Xmx");
        Files.writeString(version1, "9223372036854771712\n");
        assertThat(startWithMemory(program, "")).doesNotContain("-Xmx");
        Files.writeString(version1, (1L << 30) + "\n");
        assertThat(startWithMemory(program, "")).contains("-Xmx538m");
        Files.writeString(version2, "max\n");
        assertThat(startWithMemory(program, "")).doesNotContain("-Xmx");
        Files.writeString(version2, (2L << 30) + "\n");
        assertThat(startWithMemory(program, "")).contains("-Xmx1447m");

        assertThat(startWithMemory(program, "1g")).contains("-Xmx538m");
        assertThat(
                        launchedCommand(
                                program,
                                Map.of("MAINSTAY_JAVA_OPTS", "-XX:MaxRAMPercentage=40"),
                                List.of("start")))
                .doesNotContain("-Xmx");
    }

    @Test
    void commandsThatBecomeANodeGetItsFlags(@TempDir Path program) throws Exception {
        for (String line :
                List.of("restore --follow", "restore --data D --follow", "promote --drill=D")) {
            assertThat(launchedCommand(program, Map.of(), List.of(line.split(" "))))
                    .contains("ExitOnOutOfMemoryError")
                    .doesNotContain("TieredStopAtLevel");
        }
    }

    @Test
    void commandsThatLoadTheStoredStateGetTheMemoryOfANode(@TempDir Path program) throws Exception {
        for (String line : List.of("restore FILE", "promote", "cluster recover", "user init")) {
            List<String> command = List.of(line.split(" "));

            assertThat(launchedCommand(program, Map.of("MAINSTAY_MEMORY", "2g"), command))
                    .contains("-Xmx1447m", "-XX:+UseG1GC")
                    .doesNotContain("Serial");
            assertThat(launchedCommand(program, Map.of(), command)).contains("MaxRAMPercentage=75");
        }
    }
}
