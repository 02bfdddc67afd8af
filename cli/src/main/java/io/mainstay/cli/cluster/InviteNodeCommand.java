package io.mainstay.cli.cluster;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.Map;

/// `mainstay cluster invite`
@Command(
        name = "invite",
        description = {
            "Creates a join token for one new node, and prints the command that starts that node.",
            "The first invitation opens the inter-node listener. It is encrypted, and accepts only join requests from non-members."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster invite --address 10.0.0.7",
            "  mainstay cluster invite --address node1.example.org:7000 -o json"
        })
final class InviteNodeCommand extends AdminCommand {

    @Option(
            names = "--address",
            paramLabel = "HOST[:PORT]",
            description =
                    "Address at which other nodes reach this node, for the first invitation (default port: 7000).")
    private String address = "";

    @Override
    protected int run(AdminClient client) {
        Object response = client.post("/cluster/invitations", Map.of("address", address));
        if (isJsonOutput() || isQuiet()) {
            printResult(response, "");
            return ExitCode.OK;
        }
        out().println(
                        "Run this on the new machine within one hour. The token is valid for one node:");
        out().println();
        out().println(joinCommand(response));
        if (CliJson.member(response, "note") instanceof String note && !note.isEmpty()) {
            out().println();
            out().println(TextTable.printableMessage(note));
        }
        out().flush();
        return ExitCode.OK;
    }

    /// Returns the command to run on the joining machine.
    static String joinCommand(@Nullable Object invitation) {
        return "  mainstay start --join %s --token %s"
                .formatted(
                        TextTable.printableMessage(CliJson.member(invitation, "address")),
                        TextTable.printableMessage(CliJson.member(invitation, "token")));
    }
}
