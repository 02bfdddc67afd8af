package io.mainstay.it.migrate;

import io.mainstay.cli.CliErrorHandlers;
import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.server.command.MigrateCommand;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.PlanFile;
import io.mainstay.server.migrate.planner.ComposeOverride;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A copy of the small system in `migrate-shop`, which a test may change.
record ShopProject(Path root) {
    private static final Path SOURCE =
            Path.of(System.getProperty("mainstay.root"), "it/src/test/resources/migrate-shop");

    static ShopProject copyTo(Path directory) throws IOException {
        ShopProject shop = new ShopProject(directory.resolve("shop"));
        for (Map.Entry<String, String> file : new ShopProject(SOURCE).contents().entrySet()) {
            shop.write(file.getKey(), file.getValue());
        }
        return shop;
    }

    Map<String, String> contents() throws IOException {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(root.relativize(file).toString(), Files.readString(file));
            }
        }
        return contents;
    }

    void write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text);
    }

    void replace(String name, String old, String text) throws IOException {
        write(name, Files.readString(root.resolve(name)).replace(old, text));
    }

    Path planFile() {
        return root.resolveSibling("out").resolve(PlanFile.NAME);
    }

    /// Writes the plan, and fails on open questions.
    MigrationPlan plan(String... options) throws IOException {
        CliRunner.Result result = tryPlan(options);
        if (result.exitCode() != 0) {
            throw new AssertionError(result);
        }
        return PlanFile.read(planFile());
    }

    /// Writes the plan, and returns its Compose override.
    String override(String... options) throws IOException {
        plan(options);
        return Files.readString(planFile().resolveSibling(ComposeOverride.NAME));
    }

    /// Returns the lines of one section of the report.
    String section(String name, String... options) {
        return CliJson.list(
                        CliJson.parse(
                                migrate(concat(options, "-o", "json", "--allow-weak-passwords"))
                                        .out()),
                        name)
                .toString();
    }

    /// Adds a Maven module with an `application.yml`.
    void module(String name, String yaml, String... dependencies) throws IOException {
        write(name + "/src/main/resources/application.yml", yaml);
        write(name + "/src/main/java/Main.java", "class Main {}");
        write(
                name + "/pom.xml",
                Stream.of(dependencies)
                        .map("<dependency><artifactId>%s</artifactId></dependency>"::formatted)
                        .collect(
                                Collectors.joining(
                                        "",
                                        "<project><dependencies>",
                                        "</dependencies></project>")));
    }

    CliRunner.Result tryPlan(String... options) {
        return migrate(
                concat(options, "--allow-weak-passwords", "--out=" + planFile().getParent()));
    }

    CliRunner.Result migrate(String... options) {
        return run(concat(options, "migrate", root.toString()));
    }

    private static CliRunner.Result run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine program =
                new CommandLine(CommandSpec.create().name("mainstay"))
                        .addSubcommand(new MigrateCommand());
        int exitCode =
                CliErrorHandlers.install(program)
                        .setOut(new PrintWriter(out, true))
                        .setErr(new PrintWriter(err, true))
                        .execute(arguments);
        return new CliRunner.Result(exitCode, out.toString(), err.toString());
    }

    private static String[] concat(String[] rest, String... first) {
        return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
    }
}
