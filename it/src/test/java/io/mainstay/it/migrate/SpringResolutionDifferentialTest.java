package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.migrate.project.ApplicationLaunch;
import io.mainstay.server.migrate.project.BuildModules;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.Dockerfile;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.server.migrate.project.SpringApplication;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the profiles and values that `migrate` reads with those of Spring Boot, on generated projects.
@LongTest
class SpringResolutionDifferentialTest {
    private static final int PROJECTS = 300;

    @Test
    void valuesAreThoseOfSpringBoot(@TempDir Path directory) throws Exception {
        List<Path> projects = new ArrayList<>();
        for (int seed = 0; seed < PROJECTS; seed++) {
            projects.add(directory.resolve("seed-" + seed));
            RandomSpringProject.write(new ShopProject(projects.getLast()), seed);
        }
        runSpringBoot(projects, directory.resolve("spring.log"));
        for (Path project : projects) {
            assertThat(resolve(project))
                    .as(project.toString())
                    .containsExactlyElementsOf(Files.readAllLines(project.resolve("resolved.txt")));
        }
    }

    private static List<String> resolve(Path project) {
        MigrationReport report = new MigrationReport(Set.of());
        ProjectFiles files = new ProjectFiles(project, List.of(), report);
        ComposeProject compose =
                ComposeProject.read(
                        files, List.of(files.root().resolve("compose.yaml")), Map.of(), report);
        SpringApplication application =
                new SpringApplication(
                        files.root().resolve("app"),
                        List.of(),
                        ApplicationLaunch.of(
                                compose.services().getFirst(), Dockerfile.NONE, report),
                        files,
                        new BuildModules(files, List.of()),
                        report);
        List<String> lines = new ArrayList<>();
        RandomSpringProject.KEYS.forEach(key -> lines.add(key + "=" + application.value(key)));
        lines.add(String.join(",", application.profiles()));
        return lines;
    }

    private static void runSpringBoot(List<Path> projects, Path log)
            throws IOException, InterruptedException {
        String classPath;
        // Only Spring Boot itself, without the starters of that application.
        try (Stream<Path> jars = Files.list(ExamplePaths.springConsul().resolve("lib"))) {
            classPath =
                    jars.filter(
                                    jar ->
                                            jar.getFileName()
                                                    .toString()
                                                    .matches(
                                                            "(spring-(boot|core|context|beans|aop|expression)|snakeyaml|commons-logging|micrometer-(observation|commons))-\\d.*"))
                            .map(jar -> jar.toAbsolutePath().toString())
                            .collect(Collectors.joining(File.pathSeparator));
        }
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                classPath,
                                System.getProperty("mainstay.root")
                                        + "/it/src/test/resources/migrate-peers/SpringResolver.java"));
        projects.forEach(project -> command.add(project.toString()));
        Process process =
                new ProcessBuilder(command)
                        .directory(log.getParent().toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        assertThat(process.waitFor()).as(Files.readString(log)).isZero();
    }
}
