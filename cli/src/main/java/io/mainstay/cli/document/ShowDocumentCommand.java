package io.mainstay.cli.document;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay document show`
@Command(
        name = "show",
        aliases = "get",
        description =
                "Prints the content of a document, byte for byte. With -o json, also its metadata and MD5.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay document show orders.yaml",
            "  mainstay document show orders.yaml --revision 12"
        })
final class ShowDocumentCommand extends DocumentAdminCommand {
    @Option(
            names = "--revision",
            paramLabel = "REVISION",
            description = "Prints this version from the history.")
    private @Nullable Long revision;

    @Option(
            names = "--gray",
            paramLabel = "GRAY",
            description = "Prints the gray version with this name.")
    private @Nullable String gray;

    @Override
    protected int run(AdminClient client) {
        if (revision != null && gray != null) {
            throw new CliException(ExitCode.USAGE, "--revision cannot be combined with --gray");
        }
        Object version =
                revision == null
                        ? currentVersion(client, gray)
                        : client.get(path() + "/versions/" + revision);
        if (isJsonOutput() || isQuiet()) {
            printResult(version, "");
        } else {
            // A writer would convert the content to the locale's encoding.
            System.out.writeBytes(
                    String.valueOf(CliJson.member(version, "content")).getBytes(UTF_8));
            if (System.out.checkError()) {
                throw new CliException(ExitCode.FAILED, "cannot write to standard output");
            }
        }
        return ExitCode.OK;
    }
}
