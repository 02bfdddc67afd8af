package io.mainstay.server.command;

import io.mainstay.cli.BuildInfo;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.kernel.journal.Journal.CorruptJournalException;
import io.mainstay.server.config.MigrationSettings;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.directory.DataDirectoryDiscarder;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.node.StartedNode;
import io.mainstay.server.standby.StandbyFollower;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.Console;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// `mainstay start`: runs a node in the foreground until SIGTERM or Ctrl-C.
@Command(
        name = "start",
        description = "Runs a node in the foreground; SIGTERM or Ctrl-C shuts it down gracefully.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay start",
            "  mainstay start --data /var/lib/mainstay --config /etc/mainstay.yaml",
            "  mainstay start -X http.port=0 -X eureka.port=0 -X grpc.port=0 --ready-file ready.json"
        })
public final class StartCommand implements Callable<Integer> {

    private final NodeStarter starter;

    @Mixin private ConfigOptions options = new ConfigOptions();

    @Option(
            names = "--pause-outgoing-calls",
            description =
                    "Does not call transaction branches or start jobs; the same as -X transactions.pause-outgoing-calls=true.")
    private boolean pauseOutgoingCalls;

    @Option(
            names = "--plan",
            paramLabel = "FILE",
            description =
                    "Applies a plan of 'mainstay migrate'; the same as -X migration.plan=FILE.")
    private @Nullable String plan;

    @Option(
            names = "--ready-file",
            paramLabel = "FILE",
            description =
                    "File to which the node writes all its addresses, as one JSON object, when it is ready.")
    private @Nullable Path readyFile;

    @Option(
            names = "--discard",
            description =
                    "Moves the contents of the data directory aside if they cannot join the target cluster: the data of a standalone cluster or of a removed node.")
    private boolean discard;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    public StartCommand(NodeStarter starter) {
        this.starter = starter;
    }

    /// For another command that ends by running a node.
    StartCommand(NodeStarter starter, ConfigOptions options, @Nullable CommandSpec spec) {
        this.starter = starter;
        this.options = options;
        this.spec = spec;
    }

    @Override
    public Integer call() {
        if (pauseOutgoingCalls) {
            options.set("transactions.pause-outgoing-calls", "true");
        }
        if (plan != null) {
            options.set(MigrationSettings.PLAN.key(), plan);
        }
        NodeConfig first = options.load();
        Console console = System.console();
        boolean terminal = console != null && console.isTerminal();
        LoggingSetup.configure(first.log().isJson(terminal), first.log().level());
        NodeConfig config = StandbyFollower.isStandby(first.dataDir()) ? follow(first) : first;
        NodeRunner runner = new NodeRunner(starter, config);
        try {
            if (readyFile != null) {
                Files.deleteIfExists(readyFile);
            }
            if (discard) {
                DataDirectoryDiscarder.discardIfObsolete(config);
            }
            runner.run(readyFile, node -> printBanner(node, config));
            return ExitCode.OK;
        } catch (PortUnavailableException inUse) {
            throw new CliException(ExitCode.CONFLICT, errorMessage(inUse), inUse);
        } catch (CorruptJournalException corrupt) {
            throw JournalCommand.corruptJournalError(corrupt, config);
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, errorMessage(e), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        }
    }

    /// Returns the configuration of the promoted node, whose directory has stored settings.
    private NodeConfig follow(NodeConfig config) {
        try {
            new StandbyFollower(config)
                    .followUntilPromoted(SystemdNotifier.ofThisProcess()::notifyReady);
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, errorMessage(e), e);
        }
        return options.load();
    }

    private static String errorMessage(IOException failure) {
        String message = failure.getMessage();
        return message == null ? failure.toString() : message;
    }

    /// Returns the banner's lines about open ports that accept plaintext despite a certificate.
    static List<String> plaintextNotice(Map<String, String> addresses, NodeConfig config) {
        List<String> ports =
                config.plaintextPorts().keySet().stream()
                        .filter(addresses::containsKey)
                        .map(
                                id ->
                                        id
                                                + " ("
                                                + addresses
                                                        .getOrDefault(id, "")
                                                        .replaceAll(".*:", "")
                                                + ")")
                        .toList();
        return config.tls() == null || ports.isEmpty()
                ? List.of()
                : List.of(
                        "These ports accept clients without TLS: " + String.join(", ", ports),
                        "Set tls.required=true to require TLS on every port.",
                        "");
    }

    private void printBanner(StartedNode node, NodeConfig config) {
        CommandSpec present = spec;
        if (present != null) {
            printBanner(present.commandLine().getOut(), node, config);
        }
    }

    static void printBanner(PrintWriter out, StartedNode node, NodeConfig config) {
        Map<String, String> addresses = node.addresses();
        out.println("Mainstay " + BuildInfo.current() + " is ready.");
        out.println();
        TextTable table = new TextTable("listener", "address");
        addresses.forEach(table::row);
        table.print(out);
        out.println();
        plaintextNotice(addresses, config).forEach(out::println);
        String http = addresses.get("http");
        if (http != null) {
            out.println("Console    " + http);
            out.println("Admin API  " + http + "/api/v1/overview");
        }
        out.println("Data       " + config.dataDir().toAbsolutePath().normalize());
        out.println();
        for (String failure : node.listenerFailures()) {
            out.println("WARNING: " + failure);
            out.println();
        }
        out.println("Next:");
        String server = http == null || http.endsWith(":8700") ? "" : " --server " + http;
        out.println("  mainstay status" + server);
        out.println("  mainstay registry services" + server);
        out.println("  mainstay registry watch" + server);
        out.flush();
    }
}
