package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;
import io.mainstay.cli.TimestampFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.Console;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Base class for the commands on one document.
abstract class DocumentAdminCommand extends AdminCommand {

    static final String DEFAULT_GRAY = "beta";

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(
            index = "0",
            paramLabel = "DOCUMENT",
            description = "Name of the document (Nacos's data ID).")
    private String name = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Group of the document (default: ${DEFAULT-VALUE}).")
    private String group = DocumentName.DEFAULT_GROUP;

    final DocumentName document() {
        return new DocumentName(group, name);
    }

    final String path() {
        return document().path();
    }

    @Override
    protected final String scopeQuery() {
        return "?group=" + AdminClient.encodeSegment(group);
    }

    /// Returns a current version with its content.
    ///
    /// @param gray `null` for the main version
    final Object currentVersion(AdminClient client, @Nullable String gray) {
        Object details = client.get(path());
        Object version =
                gray == null
                        ? CliJson.member(details, "main")
                        : CliJson.list(details, "gray").stream()
                                .filter(each -> gray.equals(CliJson.at(each, "gray.name")))
                                .findFirst()
                                .orElse(null);
        if (version == null) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    "document "
                            + document()
                            + (gray == null
                                    ? " has only gray versions"
                                    : " has no gray version '" + gray + "'"));
        }
        return version;
    }

    /// Returns the changes that making `revision` the main version would cause.
    final @Nullable Object diffFromMain(AdminClient client, @Nullable Object revision) {
        Object from = 0;
        for (Object version : CliJson.list(client.get(path() + "/versions"), "items")) {
            if (Boolean.TRUE.equals(CliJson.member(version, "current"))
                    && CliJson.member(version, "gray") == null) {
                from = CliJson.member(version, "revision");
            }
        }
        return client.get(path() + "/versions/" + revision + "/diff?from=" + from);
    }

    /// Shows a diff and prompts, but only on a terminal: the log of a script must not get secrets.
    final void review(boolean yes, @Nullable Object diff, String prompt) {
        Console console = System.console();
        if (!yes && console != null && console.isTerminal()) {
            out().println(formatDiff(diff));
            out().flush();
            confirm(false, prompt);
        }
    }

    /// Makes control characters, carriage returns and byte order marks visible.
    static String formatDiff(@Nullable Object diff) {
        String text =
                CliJson.list(diff, "lines").stream()
                        .map(String::valueOf)
                        .collect(Collectors.joining("\n"));
        return text.isEmpty()
                ? "the content is unchanged"
                : Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\n\t]]")
                        .matcher(text.replace("\r", "^M"))
                        .replaceAll(match -> "<U+%04X>".formatted(match.group().codePointAt(0)));
    }

    static void requireValidSyntax(@Nullable Object preview) {
        Object problem = CliJson.member(preview, "problem");
        if (problem != null) {
            String line =
                    Objects.equals(CliJson.member(problem, "line"), 0)
                            ? ""
                            : " in line " + CliJson.member(problem, "line");
            throw new CliException(
                    ExitCode.USAGE,
                    "syntax error%s: %s (--skip-check accepts it)"
                            .formatted(
                                    line,
                                    TextTable.printableMessage(
                                            CliJson.member(problem, "message"))));
        }
    }

    /// @param gray the gray version that was changed; `null` for the main version
    final int printChange(@Nullable Object response, @Nullable String gray) {
        printResult(
                response,
                "%sdocument %s %s, revision %s"
                        .formatted(
                                gray == null ? "" : "gray version " + gray + " of ",
                                document(),
                                String.valueOf(CliJson.member(response, "effect"))
                                        .toLowerCase(Locale.ROOT),
                                CliJson.member(response, "revision")));
        return ExitCode.OK;
    }

    static String timeOf(@Nullable Object version) {
        return CliJson.member(version, "timeMs") instanceof Number ms
                ? TimestampFormatter.format(ms.longValue())
                : "";
    }
}
