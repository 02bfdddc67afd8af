package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.List;
import java.util.Map;

/// `mainstay binding show`
@Command(
        name = "show",
        description =
                "Shows the bindings between an exchange and a destination, with their arguments.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay binding show events orders"})
final class ShowBindingCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "EXCHANGE", description = "The source exchange.")
    private String source = "";

    @Parameters(
            index = "1",
            paramLabel = "DESTINATION",
            description = "The destination queue or exchange.")
    private String destination = "";

    @Option(names = "--to-exchange", description = "The destination is an exchange.")
    private boolean toExchange;

    @Override
    protected int run(AdminClient client) {
        List<?> bindings =
                CliJson.list(
                                client.get(
                                        path("bindings")
                                                + "&source="
                                                + AdminClient.encodeSegment(source)),
                                "items")
                        .stream()
                        .filter(this::matches)
                        .toList();
        if (bindings.isEmpty()) {
            throw new CliException(
                    ExitCode.NOT_FOUND,
                    TextTable.text("binding from " + source + " to " + destination + " not found"));
        }
        show(Map.of("items", bindings), () -> table(bindings));
        return ExitCode.OK;
    }

    private boolean matches(Object binding) {
        return source.equals(CliJson.member(binding, "source"))
                && destination.equals(CliJson.member(binding, "destination"))
                && toExchange == Boolean.TRUE.equals(CliJson.member(binding, "toExchange"));
    }

    private static TextTable table(List<?> bindings) {
        TextTable table = new TextTable("routing key", "arguments");
        for (Object binding : bindings) {
            table.row(
                    CliJson.member(binding, "routingKey"),
                    CliJson.write(CliJson.member(binding, "arguments")));
        }
        return table;
    }
}
