package io.mainstay.cli.rehearsal;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;

/// Runs common commands and client traffic against a temporary node, so that the JVM can record the
/// AOT caches of the CLI and the server. Used by the build and hidden from the help.
@Command(
        name = "rehearse",
        hidden = true,
        description = "Runs common commands once to train the AOT cache.")
public final class AotTrainingRun implements Callable<Integer> {

    private static final String TOPIC = "rehearsal";

    private static final List<String> COMMANDS =
            List.of(
                    "status",
                    "status -o json",
                    "registry services",
                    "registry register SHOP one --host 127.0.0.1 --port 8080",
                    "registry services",
                    "registry instances SHOP",
                    "registry show SHOP one",
                    "user list",
                    "vhost list",
                    "exchange list",
                    "queue create orders",
                    "publish orders hello",
                    "queue list",
                    "queue show orders",
                    "peek orders",
                    "consume orders",
                    "binding list",
                    "connection list",
                    "topic list",
                    "locks",
                    "cluster status");

    @Option(names = "--server", required = true, description = "Admin address of the node.")
    private String server = "";

    @Option(
            names = "--addresses",
            description =
                    "The node's ready file. Also sends traffic to the listeners that it lists.")
    private @Nullable Path addresses;

    private final PrintWriter discard = new PrintWriter(Writer.nullWriter());
    private final Function<String[], CommandLine> commandLines;

    /// @param commandLines builds the program's command line for the given arguments
    public AotTrainingRun(Function<String[], CommandLine> commandLines) {
        this.commandLines = commandLines;
    }

    @Override
    public Integer call() throws IOException {
        for (String command : COMMANDS) {
            run((command + " --server " + server).split(" "));
        }
        if (addresses != null) {
            Object all = CliJson.parse(Files.readString(addresses));
            AmqpTrainingClient.run(port(all, "amqp"));
            ZooKeeperTrainingClient.run(port(all, "zookeeper"));
            run("topic", "create", TOPIC, "--server", server);
            KafkaTrainingClient.run(port(all, "kafka"), TOPIC);
        }
        run("complete-names", "mainstay queue show --server " + server + " o");
        run("queue", "delete", "orders", "--yes", "--server", server);
        run("version");
        // Exercise the connection failure path: nothing listens on this port.
        run("status", "--server", "http://127.0.0.1:1");
        return ExitCode.OK;
    }

    private static int port(@Nullable Object addresses, String listener) {
        return URI.create(String.valueOf(CliJson.member(addresses, listener))).getPort();
    }

    private void run(String... arguments) {
        commandLines.apply(arguments).setOut(discard).setErr(discard).execute(arguments);
    }
}
