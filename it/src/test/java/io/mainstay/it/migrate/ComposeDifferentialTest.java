package io.mainstay.it.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.migrate.planner.ComposeOverride;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeVariables;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.testkit.tools.TestTools;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/// Compares the variables that `migrate` reads with those of `docker compose config`, on generated projects.
@LongTest
class ComposeDifferentialTest {
    private static final int PROJECTS = 150;
    private static final List<String> NAMES = List.of("A", "B", "C", "D", "E", "F");
    private static final List<String> PARTS =
            List.of(
                    "pw",
                    "x y",
                    "a=b",
                    "a#b",
                    " #c",
                    "é",
                    "$$",
                    "$$A",
                    "$A",
                    "${B}",
                    "${C:-d}",
                    "${D-d}",
                    "${E:+p}",
                    "${F+p}",
                    "${NONE:-${A}}",
                    "${NONE:-$B-$$}",
                    "${NONE:-{k:v}}",
                    "${A:-${B:-z}}",
                    "\\n",
                    "\\\\",
                    "\\q",
                    "\\$$");
    private static final List<String> QUOTED_PARTS =
            List.of("\\\"", "\\'", "\\$", "\\$A", "\n", "\\t");

    @TempDir Path directory;
    private Random random = new Random(0);

    @Test
    void variablesAreThoseOfCompose() throws Exception {
        for (int seed = 0; seed < PROJECTS; seed++) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            ShopProject project = new ShopProject(directory.resolve("seed-" + seed));
            for (String name : List.of(".env", "first.env", "second.env")) {
                project.write(name, envFile());
            }
            project.write(
                    "compose.yaml",
                    "services:\n  app:\n    image: app\n    env_file: [first.env, second.env]\n"
                            + environment());
            project.write("more.yaml", "services:\n  app:\n" + environment());

            MigrationReport report = new MigrationReport(Set.of());
            ProjectFiles files = new ProjectFiles(project.root(), List.of(), report);
            List<Path> composeFiles =
                    List.of(
                            files.root().resolve("compose.yaml"),
                            files.root().resolve("more.yaml"));
            Map<String, String> read =
                    new TreeMap<>(
                            ComposeProject.read(files, composeFiles, Map.of(), report)
                                    .services()
                                    .getFirst()
                                    .environment());
            // A plan asks for these variables, where Compose takes them for empty.
            read.replaceAll((_, value) -> ComposeVariables.withoutUnset(value));
            Map<String, String> expected = new TreeMap<>();
            if (CliJson.at(config(composeFiles), "services.app.environment")
                    instanceof Map<?, ?> variables) {
                variables.forEach(
                        (name, value) ->
                                expected.put(
                                        name.toString(),
                                        value == null ? "" : value.toString().replace("$$", "$")));
            }
            assertThat(read).as(project.root().toString()).isEqualTo(expected);
        }
    }

    @Test
    void composeAcceptsTheOverride() throws Exception {
        ShopProject shop = ShopProject.copyTo(directory);
        shop.plan();
        Object services =
                CliJson.member(
                        config(
                                List.of(
                                        shop.root().resolve("compose.yaml"),
                                        shop.planFile().resolveSibling(ComposeOverride.NAME))),
                        "services");
        assertThat(((Map<?, ?>) services).keySet().toString())
                .isEqualTo("[mainstay, mysql, orders]");
    }

    private @Nullable Object config(List<Path> files) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(TestTools.require("docker-compose-2")));
        files.forEach(file -> command.addAll(List.of("-f", file.toString())));
        command.addAll(List.of("config", "--format", "json"));
        Path errors = directory.resolve("errors.log");
        ProcessBuilder builder = new ProcessBuilder(command).redirectError(errors.toFile());
        builder.environment().keySet().retainAll(Set.of("HOME", "PATH"));
        builder.environment().put("MAINSTAY_NEW_PASSWORD", "a-password-of-some-length");
        Process process = builder.start();
        String json = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(files + Files.readString(errors)).isZero();
        return CliJson.parse(json);
    }

    private String envFile() {
        StringBuilder text = new StringBuilder("# a comment with 'a quote\n\n");
        for (String name : NAMES) {
            String start =
                    pick(List.of("", "", "export ", "  "))
                            + name
                            + pick(List.of("=", "=", " = ", ": "));
            text.append(
                            switch (random.nextInt(7)) {
                                case 0 -> start + value(false);
                                case 1 -> start + "'" + value(true) + "' # note";
                                case 2, 3 -> start + '"' + value(true) + '"';
                                case 4 -> pick(List.of(name + "=", name));
                                default -> "";
                            })
                    .append('\n');
        }
        return text.toString();
    }

    private String environment() {
        boolean isList = random.nextBoolean();
        StringBuilder text =
                new StringBuilder(
                        "    environment:\n" + (isList ? "      - Z=z\n" : "      Z: z\n"));
        for (String name : NAMES) {
            String value = value(false);
            switch (random.nextInt(6)) {
                case 0 -> text.append(isList ? "      - " + name + "\n" : "      " + name + ":\n");
                case 1 ->
                        text.append(
                                isList
                                        ? "      - '%s=%s'\n".formatted(name, value)
                                        : "      %s: '%s'\n".formatted(name, value));
                default -> {}
            }
        }
        return text.toString();
    }

    private String value(boolean isQuoted) {
        StringBuilder value = new StringBuilder();
        for (int i = random.nextInt(4); i > 0; i--) {
            value.append(pick(isQuoted && random.nextInt(3) == 0 ? QUOTED_PARTS : PARTS))
                    .append('.');
        }
        return value.toString();
    }

    private String pick(List<String> options) {
        return options.get(random.nextInt(options.size()));
    }
}
