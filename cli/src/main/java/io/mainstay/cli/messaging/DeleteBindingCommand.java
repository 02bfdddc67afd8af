package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay binding delete`
@Command(
        name = "delete",
        description = "Removes a binding. Succeeds if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay binding delete events orders --key order.#"})
final class DeleteBindingCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "EXCHANGE", description = "The source exchange.")
    private String source = "";

    @Parameters(
            index = "1",
            paramLabel = "DESTINATION",
            description = "The destination queue or exchange.")
    private String destination = "";

    @Option(names = "--key", paramLabel = "KEY", description = "Routing key (default: empty).")
    private String key = "";

    @Option(names = "--to-exchange", description = "The destination is an exchange.")
    private boolean toExchange;

    @Option(
            names = "--argument",
            paramLabel = "KEY=VALUE",
            description = "One argument; may be repeated.")
    private Map<String, String> arguments = new LinkedHashMap<>();

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("source", source);
        body.put("destination", destination);
        body.put("toExchange", toExchange);
        body.put("routingKey", key);
        body.put("arguments", parseValues(arguments));
        printResult(
                client.post(path("bindings/remove"), body),
                "unbound %s from exchange %s with routing key '%s'"
                        .formatted(destination, source, key));
        return ExitCode.OK;
    }
}
