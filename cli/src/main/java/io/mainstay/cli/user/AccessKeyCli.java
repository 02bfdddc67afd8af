package io.mainstay.cli.user;

import io.mainstay.cli.Subcommands;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `mainstay user key`
@Command(
        name = "key",
        description =
                "Manages the access keys of RocketMQ clients. A key has the permissions of its user.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay user key create orders orders-key --user root"})
@Subcommands({
    ListAccessKeysCommand.class,
    ShowAccessKeyCommand.class,
    CreateAccessKeyCommand.class,
    UpdateAccessKeyCommand.class,
    DeleteAccessKeyCommand.class
})
final class AccessKeyCli {

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;
}
