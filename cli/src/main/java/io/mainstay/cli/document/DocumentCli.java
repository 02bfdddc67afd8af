package io.mainstay.cli.document;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay document`
@Command(
        name = "document",
        description = "Manages the configuration documents that applications read.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay document publish orders.yaml --file orders.yaml",
            "  mainstay document clients orders.yaml"
        })
@Subcommands({
    ListDocumentsCommand.class,
    ShowDocumentCommand.class,
    PublishDocumentCommand.class,
    CreateDocumentCommand.class,
    UpdateDocumentCommand.class,
    EditDocumentCommand.class,
    DeleteDocumentCommand.class,
    DocumentHistoryCommand.class,
    DiffDocumentCommand.class,
    RollbackDocumentCommand.class,
    PromoteGrayCommand.class,
    EndGrayCommand.class,
    DocumentClientsCommand.class,
    DocumentNamespacesCommand.class,
    ExportDocumentsCommand.class,
    ImportDocumentsCommand.class,
    ImportNacosCommand.class
})
public final class DocumentCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
