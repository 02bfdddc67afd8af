package io.mainstay.cli.coordination;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay counter`
@Command(
        name = "counter",
        description =
                "Adds to a counter that the whole cluster shares, and prints its value. Without a number it only prints it.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay counter seats 200",
            "  mainstay counter seats -2 --least 0    takes two if there are two; exit code 6 if not"
        })
public final class SharedCounterCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "NAME", description = "Its name.")
    private String name = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "MORE",
            description = "What is added, up to a billion; below 0 it is taken away.")
    private @Nullable Integer delta;

    @Option(
            names = "--least",
            paramLabel = "N",
            description = "Changes nothing if the counter would fall below.")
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
