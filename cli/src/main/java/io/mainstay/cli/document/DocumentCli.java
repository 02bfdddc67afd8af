package io.mainstay.cli.document;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.CellFormat;
import io.mainstay.cli.resource.FieldOption;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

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
public final class DocumentCli extends CommandGroup {

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                list(),
                Subcommand.of(ShowDocumentCommand.class),
                Subcommand.of(PublishDocumentCommand.class),
                Subcommand.of(CreateDocumentCommand.class),
                Subcommand.of(UpdateDocumentCommand.class),
                Subcommand.of(EditDocumentCommand.class),
                Subcommand.of(DeleteDocumentCommand.class),
                Subcommand.of(DocumentHistoryCommand.class),
                Subcommand.of(DiffDocumentCommand.class),
                Subcommand.of(RollbackDocumentCommand.class),
                Subcommand.of(PromoteGrayCommand.class),
                Subcommand.of(EndGrayCommand.class),
                Subcommand.of(DocumentClientsCommand.class),
                namespaces(),
                Subcommand.of(ExportDocumentsCommand.class),
                Subcommand.of(ImportDocumentsCommand.class),
                Subcommand.of(ImportNacosCommand.class));
    }

    private static Subcommand list() {
        return Resource.at("/documents", Scope.NAMESPACE)
                .list(
                        "Lists the documents of a namespace.",
                        "document list --group SEATA_GROUP",
                        "group",
                        "name",
                        "type",
                        "bytes",
                        "revision",
                        "gray=grayVersions",
                        "changed=timeMs")
                .formatting("timeMs", CellFormat.TIME)
                .query(
                        FieldOption.optional(
                                        "--group",
                                        "GROUP",
                                        "group",
                                        String.class,
                                        "Lists only this group.")
                                .withDefault(""));
    }

    private static Subcommand namespaces() {
        return Resource.at("/document-namespaces", Scope.CLUSTER)
                .list(
                        "Lists the namespaces that have documents, with their titles from Nacos.",
                        "document namespaces",
                        "namespace",
                        "title",
                        "documents")
                .named("namespaces");
    }
}
