package io.mainstay.cli.log;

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
            names = "--replication-factor",
            paramLabel = "N",
            description =
                    "Replicas of each partition: 1, 3 or 5 (default: 3). It cannot be changed later.")
    private @Nullable Integer factor;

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
        if (factor != null) {
            body.put("replicationFactor", factor);
        }
        Object response = client.put(path(), body);
        String effective =
                factor == null
                        ? ""
                        : " with replication factor "
                                + CliJson.member(client.get(path()), "replicationFactor");
        printResult(response, "topic " + name + " " + outcome() + effective);
        return ExitCode.OK;
    }

    String outcome() {
        return "created or updated";
    }
}
