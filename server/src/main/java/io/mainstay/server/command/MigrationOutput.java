package io.mainstay.server.command;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.server.migrate.plan.PlanFile;
import io.mainstay.server.migrate.planner.ComposeOverride;
import io.mainstay.server.migrate.planner.MigrationPlanner;
import io.mainstay.server.migrate.project.ProjectFiles;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;

/// Writes the files of `migrate --out`.
///
/// They contain passwords, so only the owner may enter the directory. The plan itself is readable by
/// all, because a container mounts that file and runs as another user.
final class MigrationOutput {
    private MigrationOutput() {}

    /// Returns the commands that use the files.
    static String write(MigrationPlanner.Migration migration, Path project, Path target) {
        try {
            Path directory = prepare(project, target.toAbsolutePath().normalize());
            Path plan = directory.resolve(PlanFile.NAME);
            Files.writeString(plan, PlanFile.encode(migration.plan()));
            Files.setPosixFilePermissions(plan, PosixFilePermissions.fromString("rw-r--r--"));
            StringBuilder next = new StringBuilder();
            for (Map.Entry<String, String> routes : migration.routeFiles().entrySet()) {
                // The user may have added access checks to it.
                Path file = directory.resolve(routes.getKey());
                if (!Files.exists(file)) {
                    Files.writeString(file, routes.getValue());
                } else if (!Arrays.equals(
                        Files.readAllBytes(file),
                        routes.getValue().getBytes(StandardCharsets.UTF_8))) {
                    next.append("Kept " + file + ", which differs from the project's routes.\n");
                }
            }
            next.append("Wrote " + directory + ". Start a node with the plan:\n  ")
                    .append(migration.plan().needsAdmin() ? "MAINSTAY_NEW_PASSWORD=... " : "")
                    .append("mainstay start --plan " + quote(plan));
            migration
                    .startSettings()
                    .forEach((key, value) -> next.append(" -X " + quote(key + "=" + value)));
            if (migration.override() instanceof ComposeOverride override) {
                Path file =
                        Files.writeString(
                                directory.resolve(ComposeOverride.NAME),
                                override.render(migration.plan(), plan));
                next.append(
                        "\nOr stop the old containers, and start the whole system:\n  MAINSTAY_NEW_PASSWORD=... docker compose");
                override.baseFiles().forEach(base -> next.append(" -f " + quote(base)));
                next.append(" -f " + quote(file) + " up");
            }
            return next.toString();
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, "cannot write to " + target + ": " + e, e);
        }
    }

    private static Path prepare(Path project, Path directory) throws IOException {
        Path existing = directory;
        while (!Files.exists(existing)) {
            existing = ProjectFiles.directoryOf(existing);
        }
        if (existing.toRealPath().startsWith(project.toRealPath())) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--out must be outside of the project, because the plan contains passwords");
        }
        Files.createDirectories(directory);
        try (Stream<Path> entries = Files.list(directory)) {
            if (entries.findAny().isPresent() && !Files.exists(directory.resolve(PlanFile.NAME))) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "--out "
                                + directory
                                + " has other files; allowed: a new or empty directory, or an earlier output");
            }
        }
        return Files.setPosixFilePermissions(
                directory, PosixFilePermissions.fromString("rwx------"));
    }

    private static String quote(Object argument) {
        String text = argument.toString();
        return text.matches("[\\w./=@-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
