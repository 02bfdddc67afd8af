package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// `mainstay document import`
@Command(
        name = "import",
        description =
                "Imports a zip file that Nacos or Mainstay exported, or a directory, atomically. Deletes nothing.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay document import nacos_config_export.zip --namespace dev",
            "  mainstay document import ./config --on-conflict overwrite --dry-run"
        })
final class ImportDocumentsCommand extends AdminCommand {
    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            description = "A zip file, or a directory with a subdirectory for each group.")
    private Path source = Path.of("");

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description =
                    "Group of the files at the top level of a directory (default: ${DEFAULT-VALUE}).")
    private String group = DocumentName.DEFAULT_GROUP;

    @Option(
            names = "--on-conflict",
            paramLabel = "POLICY",
            description =
                    "For documents that exist and differ: abort (default; exit code 6), skip or overwrite.")
    private String policy = "abort";

    @Option(names = "--skip-check", description = "Accepts syntax errors.")
    private boolean skipCheck;

    @Option(names = "--dry-run", description = "Prints the outcome without importing.")
    private boolean dryRun;

    @Override
    protected int run(AdminClient client) {
        boolean isDirectory = Files.isDirectory(source);
        if (!isDirectory && isOnCommandLine("--group")) {
            throw new CliException(ExitCode.USAGE, "--group applies only to a directory");
        }
        byte[] zip =
                isDirectory
                        ? DocumentFiles.zipDirectory(
                                source,
                                group,
                                hidden ->
                                        err().println(
                                                        "mainstay: ignored "
                                                                + TextTable.text(hidden)))
                        : DocumentFiles.read(source, DocumentFiles.MAX_ARCHIVE_BYTES);
        Object response =
                client.postBytes(
                        "/document-archive?onConflict=%s&skipCheck=%s&dryRun=%s"
                                .formatted(AdminClient.encodeSegment(policy), skipCheck, dryRun),
                        zip);
        StringBuilder lines = new StringBuilder();
        StringBuilder summary = new StringBuilder(dryRun ? "dry run: " : "");
        for (String outcome : List.of("created", "updated", "skipped")) {
            List<?> paths = CliJson.list(response, outcome);
            paths.forEach(path -> lines.append(outcome + " " + TextTable.text(path) + "\n"));
            summary.append(paths.size() + " " + outcome + ", ");
        }
        printResult(
                response,
                "%s%s%d unchanged"
                        .formatted(lines, summary, CliJson.list(response, "unchanged").size()));
        return ExitCode.OK;
    }
}
