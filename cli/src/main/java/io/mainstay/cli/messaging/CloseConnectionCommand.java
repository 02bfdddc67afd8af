package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay connection close`
@Command(
        name = "delete",
        aliases = "close",
        description =
                "Closes a connection, or one of its channels. Unacked messages are requeued. Many clients reconnect automatically.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay connection close node-1.ab12cd34ef56 --yes",
            "  mainstay connection close node-1.ab12cd34ef56 --channel 2 --reason stuck --yes"
        })
final class CloseConnectionCommand extends AdminCommand {

    @Parameters(
            index = "0",
            paramLabel = "ID",
            description = "Connection id, from 'mainstay connection list'.")
    private String id = "";

    @Option(
            names = "--channel",
            paramLabel = "N",
            description = "Closes only this channel (default: the whole connection).")
    private int channel;

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Close reason sent to the client (default: closed by an operator).")
    private String reason = "closed by an operator";

    @Option(names = "--yes", description = "Skips the confirmation prompt.")
    private boolean yes;

    @Override
    protected String idsPath() {
        return "/messaging/connections?";
    }

    @Override
    protected int run(AdminClient client) {
        String target =
                (channel == 0 ? "connection " : "channel " + channel + " of connection ")
                        + TextTable.text(id);
        confirm(yes, "This closes " + target + ".");
        Object response =
                client.delete(
                        "/messaging/connections/"
                                + AdminClient.encodeSegment(id)
                                + (channel == 0 ? "" : "/channels/" + channel)
                                + "?reason="
                                + AdminClient.encodeSegment(reason));
        printResult(response, "closed " + target);
        return ExitCode.OK;
    }
}
