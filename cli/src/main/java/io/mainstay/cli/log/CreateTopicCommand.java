package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay topic create`
@Command(
        name = "create",
        description =
                "Creates a topic, or adds partitions to an existing one and changes its configuration.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay topic create orders --partitions 6 --set retention.ms=86400000"})
class CreateTopicCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "Name of the topic.")
    private String name = "";

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description =
                    "Number of partitions, at least 1 (default: 1, or unchanged for an existing topic).")
    private int partitions;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "A Kafka topic config, such as retention.ms; may be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    final String path() {
        return "/messaging/topics/" + AdminClient.encodeSegment(name);
    }

    @Override
    protected int run(AdminClient client) {
        Map<String, Object> body = new LinkedHashMap<>();
        if (partitions != 0) {
            body.put("partitions", partitions);
        }
        body.put("settings", settings);
        printResult(client.put(path(), body), "topic " + name + " " + outcome());
        return ExitCode.OK;
    }

    String outcome() {
        return "created or updated";
    }
}
