package io.mainstay.cli.namespace;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay namespace`
@Command(
        name = "namespace",
        description = "Manages namespaces and their quotas.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay namespace show shop",
            "  mainstay namespace update shop --quota topics=50"
        })
@Subcommands({
    ListNamespacesCommand.class,
    ShowNamespaceCommand.class,
    CreateNamespaceCommand.class,
    UpdateNamespaceCommand.class,
    DeleteNamespaceCommand.class
})
public final class NamespaceCli {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    static String path(String name) {
        return "/namespaces/" + AdminClient.encodeSegment(name);
    }
}
