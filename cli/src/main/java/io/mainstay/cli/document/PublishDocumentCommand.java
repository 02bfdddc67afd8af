package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// `mainstay document publish`
@Command(
        name = "publish",
        description =
                "Checks the syntax, and creates or changes a document. On a terminal, shows the diff and asks first. Omitted options keep their values.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay document publish orders.yaml --file orders.yaml",
            "  mainstay document publish orders.yaml --file next.yaml --address 10.0.0.7"
        })
class PublishDocumentCommand extends DocumentAdminCommand {
    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "The content, in UTF-8; - for standard input.")
    private @Nullable Path file;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "yaml, properties, json, xml or text (default: by the name's extension).")
    private @Nullable String type;

    @Option(
            names = "--description",
            paramLabel = "TEXT",
            description = "Description of the document.")
    private @Nullable String description;

    @Option(
            names = "--application",
            paramLabel = "APPLICATION",
            description = "The application that owns it.")
    private @Nullable String application;

    @Option(names = "--tags", paramLabel = "TAGS", description = "Comma-separated tags.")
    private @Nullable String tags;

    @Option(
            names = "--address",
            paramLabel = "IP",
            split = ",",
            description = "Publishes a gray version for the clients with one of these addresses.")
    private @Nullable List<String> addresses;

    @Option(
            names = "--label",
            paramLabel = "KEY=VALUE",
            description = "Publishes a gray version for the clients with all of these labels.")
    private @Nullable Map<String, String> labels;

    @Option(
            names = "--gray",
            paramLabel = "GRAY",
            description = "Name of the gray version (default with --address or --label: beta).")
    private @Nullable String gray;

    @Option(
            names = "--if-revision",
            paramLabel = "REVISION",
            description = "Exit code 6 unless the version to replace has this revision.")
    private @Nullable Long ifRevision;

    @Option(names = "--skip-check", description = "Accepts syntax errors.")
    private boolean skipCheck;

    @Option(
            names = "--dry-run",
            description = "Checks the syntax and prints the diff, without publishing.")
    private boolean dryRun;

    @Option(
            names = {"-y", "--yes"},
            description = "Does not ask.")
    private boolean yes;

    /// Lets a subclass require that the version exists, or that it does not.
    void checkExistence(boolean exists) {}

    @Override
    protected int run(AdminClient client) {
        UpdateSupport.requireAny(
                "--file, --type, --description, --application, --tags, --address or --label",
                file,
                type,
                description,
                application,
                tags,
                addresses,
                labels);
        String grayName =
                gray == null && (addresses != null || labels != null) ? DEFAULT_GRAY : gray;
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("content", file == null ? null : DocumentFiles.readText(file));
        body.put("type", type);
        body.put("description", description);
        body.put("application", application);
        body.put("tags", tags);
        body.put("gray", grayName);
        body.put("addresses", addresses);
        body.put("labels", labels);
        body.values().removeIf(Objects::isNull);
        Object preview = client.post(path() + "/preview", body);
        long revision =
                CliJson.member(preview, "revision") instanceof Number number
                        ? number.longValue()
                        : 0;
        checkExistence(revision != 0);
        if (ifRevision != null && ifRevision != revision) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "document %s has revision %d, expected %d"
                            .formatted(document(), revision, ifRevision));
        }
        if (!skipCheck) {
            requireValidSyntax(preview);
        }
        if (dryRun) {
            printResult(preview, formatDiff(CliJson.member(preview, "diff")));
            return ExitCode.OK;
        }
        review(yes, CliJson.member(preview, "diff"), "Publish?");
        return printChange(
                client.put(path() + "?skipCheck=true&ifRevision=" + revision, body), grayName);
    }
}
