package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;

/// `mainstay document export`
@Command(
        name = "export",
        description =
                "Writes the main versions of a namespace's documents to a directory, or to a zip file in Nacos's format.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay document export documents.zip",
            "  mainstay document export ./config --group SEATA_GROUP"
        })
final class ExportDocumentsCommand extends AdminCommand {
    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(
            index = "0",
            paramLabel = "PATH",
            description = "A new file whose name ends with .zip, or a new directory.")
    private Path target = Path.of("");

    @Option(names = "--group", paramLabel = "GROUP", description = "Exports only this group.")
    private String group = "";

    @Override
    protected int run(AdminClient client) {
        if (Files.exists(target)) {
            throw new CliException(ExitCode.CONFLICT, target + " already exists");
        }
        try (InputStream zip =
                client.stream("/document-archive?group=" + AdminClient.encodeSegment(group))) {
            long count = DocumentFiles.saveArchive(zip.readAllBytes(), target);
            printResult(
                    Map.of("documents", count),
                    "exported " + QuantityFormatter.plural(count, "document") + " to " + target);
            return ExitCode.OK;
        } catch (IOException | InvalidPathException failure) {
            throw DocumentFiles.failure("the export to " + target + " is incomplete", failure);
        }
    }
}
