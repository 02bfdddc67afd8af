package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay document diff`
@Command(
        name = "diff",
        description =
                "Prints the changes of a version. To compare a file, use 'publish --dry-run'.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay document diff orders.yaml",
            "  mainstay document diff orders.yaml 15 --from 12"
        })
final class DiffDocumentCommand extends DocumentAdminCommand {
    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "REVISION",
            description = "The new version (default: the main version).")
    private @Nullable Long revision;

    @Option(
            names = "--from",
            paramLabel = "REVISION",
            description = "The old version (default: the main version before the new one).")
    private @Nullable Long from;

    @Override
    protected int run(AdminClient client) {
        Object to =
                revision == null
                        ? CliJson.member(currentVersion(client, null), "revision")
                        : revision;
        Object diff =
                client.get(
                        path()
                                + "/versions/"
                                + to
                                + "/diff"
                                + (from == null ? "" : "?from=" + from));
        printResult(diff, formatDiff(diff));
        return ExitCode.OK;
    }
}
