package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay topic create`
@Command(
        name = "create",
        description =
                "Makes a topic, or gives one that is there more partitions and other settings.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic create orders --partitions 6 --set retention.ms=86400000"})
final class CreateTopicCommand extends AdminCommand {

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Its name.")
    private String name = "";

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "How many, 1 and up (default: 1, or as many as there are).")
    private int partitions;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A setting by Kafka's name; more than once for several.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (partitions != 0) {
            body.put("partitions", partitions);
        }
        body.put("settings", settings);
        printResult(
                client.put("/messaging/topics/" + AdminClient.encodeSegment(name), body),
                "topic " + name + " is there");
        return ExitCode.OK;
    }
}
