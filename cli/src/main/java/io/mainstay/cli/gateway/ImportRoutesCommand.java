package io.mainstay.cli.gateway;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// `mainstay route import`
@Command(
        name = "import",
        description = {
            "Replaces the gateway's routes with those of an unmodified Spring Cloud Gateway application.yml or .properties file.",
            "Unsupported entries are reported with their line number, and then nothing is changed. $${NAME} is resolved from --set and from the environment variable of that name."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay route import application.yml",
            "  mainstay route import more.yml --add --set ORDERS_URL=http://localhost:9001"
        })
final class ImportRoutesCommand extends AdminCommand {

    @Parameters(paramLabel = "FILE", description = "The Spring configuration file.")
    private Path file = Path.of("");

    @Option(names = "--add", description = "Keeps existing routes that are not in the file.")
    private boolean add;

    @Option(names = "--dry-run", description = "Validates the file and changes nothing.")
    private boolean dryRun;

    @Option(
            names = "--set",
            paramLabel = "NAME=VALUE",
            description = "Value for $${NAME} in the file; may be repeated.")
    private Map<String, String> variables = new TreeMap<>();

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            split = ",",
            description = "Active Spring profiles; overrides those in the file.")
    private List<String> profiles = new ArrayList<>();

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Override
    protected int run(AdminClient client) {
        byte[] bytes = read();
        StringBuilder path =
                new StringBuilder(
                        "/gateway/import?file=" + AdminClient.encodeSegment(file.toString()));
        resolvePlaceholders(bytes)
                .forEach(
                        (name, value) ->
                                path.append("&set=")
                                        .append(AdminClient.encodeSegment(name + "=" + value)));
        path.append(add ? "&add=true" : "");
        Object dryRunResult = client.postBytes(path + "&dryRun=true", bytes);
        List<?> problems = CliJson.list(dryRunResult, "problems");
        if (!isQuiet()) {
            CliJson.list(dryRunResult, "notes")
                    .forEach(note -> err().println(TextTable.text(note)));
        }
        if (!problems.isEmpty()) {
            List<String> messages = new ArrayList<>();
            problems.forEach(problem -> messages.add(TextTable.text(problem)));
            messages.add("nothing was changed");
            throw new CliException(ExitCode.FAILED, String.join("\n", messages));
        }
        rejectUnreadSiblings(CliJson.list(dryRunResult, "profiles"));
        if (dryRun) {
            printResult(
                    dryRunResult,
                    RouteChangeSummary.routeCount(dryRunResult) + " passed validation");
            return ExitCode.OK;
        }
        Object response = client.postBytes(path.toString(), bytes);
        printResult(response, RouteChangeSummary.format(response));
        return ExitCode.OK;
    }

    /// Spring would also read `application-live.yml` for the profile `live`, and
    /// `application.properties` beside `application.yml`; the node gets one file.
    private void rejectUnreadSiblings(List<?> activeProfiles) {
        String ownName = String.valueOf(file.getFileName());
        String base = ownName.replaceFirst("\\.[^.]*$", "");
        List<String> names =
                new ArrayList<>(base.equals("application") ? List.of(base) : List.of());
        activeProfiles.forEach(profile -> names.add(base + "-" + profile));
        for (String other : names) {
            for (String extension : List.of(".yml", ".yaml", ".properties")) {
                String name = other + extension;
                if (!name.equals(ownName)
                        && name.matches("[\\w.-]+")
                        && Files.exists(file.resolveSibling(name))) {
                    throw new CliException(
                            ExitCode.FAILED,
                            "%s: Spring would also read %s. Combine both into a file with another name, separated by a line ---, and import that\nnothing was changed"
                                    .formatted(file, name));
                }
            }
        }
    }

    /// Returns the placeholder values. Includes only the environment variables that the file
    /// references.
    private Map<String, String> resolvePlaceholders(byte[] bytes) {
        Map<String, String> values = new TreeMap<>();
        String text =
                new String(bytes, java.nio.charset.StandardCharsets.ISO_8859_1).replace("\0", "");
        var names = java.util.regex.Pattern.compile("\\$\\{([A-Za-z_][\\w.-]*)").matcher(text);
        while (names.find()) {
            String name = names.group(1);
            @Nullable String value = System.getenv(name);
            if (value == null && name.contains(".")) {
                // Follows Spring's relaxed binding: BOOKS_URL supplies books.url.
                String variable = name.toUpperCase(Locale.ROOT).replace('.', '_');
                value = System.getenv(variable.replace("-", ""));
                value = value != null ? value : System.getenv(variable.replace('-', '_'));
            }
            if (value != null) {
                values.put(name, value);
            }
        }
        values.putAll(variables);
        if (!profiles.isEmpty()) {
            values.put("spring.profiles.active", String.join(",", profiles));
        }
        return values;
    }

    private byte[] read() {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException missing) {
            throw new CliException(ExitCode.USAGE, "file not found: " + file, missing);
        } catch (IOException unreadable) {
            throw new CliException(
                    ExitCode.USAGE, file + " cannot be read: " + unreadable, unreadable);
        }
    }
}
