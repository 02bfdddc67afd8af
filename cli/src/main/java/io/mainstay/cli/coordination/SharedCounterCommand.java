package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay counter`
@Command(
        name = "counter",
        description =
                "Adds to a cluster-wide counter and prints its value. Without DELTA, only prints the value.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay counter seats 200",
            "  mainstay counter seats -2 --least 0    subtracts 2 if at least 2 remain; else exit code 6"
        })
public final class SharedCounterCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the counter.")
    private String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "DELTA",
            description = "Amount to add, up to one billion; a negative amount is subtracted.")
    private @Nullable Integer delta;

    @Option(
            names = "--least",
            paramLabel = "N",
            description = "Minimum value: changes nothing if the counter would fall below it.")
    private @Nullable Integer min;

    @Override
    protected int run(AdminClient client) {
        String path = "/coordination/counters/" + AdminClient.encodeSegment(name);
        Object response;
        if (delta == null) {
            response = client.get(path);
        } else {
            Map<String, Object> body = new LinkedHashMap<>();
            body.put("add", delta);
            if (min != null) {
                body.put("least", min);
            }
            response = client.post(path, body);
        }
        printResult(response, String.valueOf(CliJson.member(response, "value")));
        return ExitCode.OK;
    }
}
