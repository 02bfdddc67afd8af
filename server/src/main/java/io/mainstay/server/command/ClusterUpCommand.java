package io.mainstay.server.command;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;
import io.mainstay.common.Check;
import io.mainstay.platform.real.Directories;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/// `mainstay cluster up`: runs several nodes on this machine, each in its own process, until
/// Ctrl-C.
@Command(
        name = "up",
        description = {
            "Runs a trial cluster on this machine: one process per node, with ports 100 apart. Ctrl-C stops all nodes.",
            "Running the same command again restarts the same nodes."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay cluster up --nodes 3 --data ./try",
            "  kill $(cat ./try/node-2.pid)                   the others keep running",
            "  mainstay start --data ./try/node-2 --config ./try/node-2.yaml    restart the node"
        })
public final class ClusterUpCommand implements Callable<Integer> {

    private static final int MAX_NODES = 9;
    private static final int INVITATION_ATTEMPTS = 10;

    @Option(
            names = "--nodes",
            paramLabel = "N",
            defaultValue = "3",
            description = "Number of nodes, 1 to " + MAX_NODES + " (default 3).")
    private int nodes;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            defaultValue = "mainstay-cluster",
            description = "Directory for the data, log and configuration of each node.")
    private Path data = Path.of("");

    @Option(
            names = "-X",
            paramLabel = "KEY=VALUE",
            description = "Sets one key on every node. May be repeated.")
    private Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Spec private @Nullable CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        if (nodes < 1 || nodes > MAX_NODES) {
            throw new CliException(
                    ExitCode.USAGE, "--nodes is " + nodes + "; allowed: 1 to " + MAX_NODES);
        }
        List<LocalNodeProcess> all = new ArrayList<>();
        Thread stopper = Thread.ofPlatform().name("stop").unstarted(() -> stopAll(all));
        Runtime.getRuntime().addShutdownHook(stopper);
        try {
            Directories.create(data);
            for (int number = 1; number <= nodes; number++) {
                all.add(LocalNodeProcess.of(mainClass(), data, number, settings));
            }
            start(all);
            print(all);
            for (LocalNodeProcess node : all) {
                // A node that exits, or is killed as an experiment, does not stop the others.
                node.awaitExit();
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(ExitCode.FAILED, String.valueOf(e.getMessage()), e);
        } finally {
            stopAll(all);
        }
    }

    /// Starts the existing members together, because one alone may have no quorum. Invites new
    /// nodes afterwards.
    private static void start(List<LocalNodeProcess> all) throws IOException, InterruptedException {
        LocalNodeProcess first = all.getFirst();
        List<LocalNodeProcess> existing =
                new ArrayList<>(all.stream().filter(LocalNodeProcess::isExistingMember).toList());
        if (!existing.contains(first)) {
            existing.addFirst(first);
        }
        for (LocalNodeProcess node : existing) {
            node.start(List.of());
        }
        for (LocalNodeProcess node : existing) {
            node.awaitReady();
        }
        for (LocalNodeProcess node : all) {
            if (!existing.contains(node)) {
                node.start(joinArguments(first));
                node.awaitReady();
            }
        }
    }

    private static List<String> joinArguments(LocalNodeProcess inviter)
            throws InterruptedException {
        Object response = invite(inviter.client());
        return List.of(
                "--join",
                String.valueOf(CliJson.member(response, "address")),
                "--token",
                String.valueOf(CliJson.member(response, "token")));
    }

    /// On a busy machine the cluster may be without a leader for a while. An unused invitation
    /// does no harm, so the request is repeated.
    private static @Nullable Object invite(AdminClient client) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.post("/cluster/invitations", Map.of("address", "127.0.0.1"));
            } catch (CliException failed) {
                if (attempt == INVITATION_ATTEMPTS) {
                    throw failed;
                }
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    private static void stopAll(List<LocalNodeProcess> all) {
        // Stop them in parallel: the last node would have no peer to transfer its leadership to.
        List<Thread> stoppers = new ArrayList<>();
        for (LocalNodeProcess node : List.copyOf(all)) {
            stoppers.add(Thread.ofVirtual().start(node::stop));
        }
        for (Thread stopper : stoppers) {
            try {
                stopper.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private void print(List<LocalNodeProcess> all) {
        if (spec == null) {
            return;
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println("A cluster of " + all.size() + " is ready. Press Ctrl-C to stop it.");
        out.println();
        TextTable table = new TextTable("node", "console", "eureka", "amqp", "process", "log");
        for (LocalNodeProcess node : all) {
            Map<String, String> addresses = node.addresses();
            table.row(
                    node.name(),
                    addresses.get("http"),
                    addresses.get("eureka"),
                    addresses.get("amqp"),
                    node.pid(),
                    node.log());
        }
        table.print(out);
        all.forEach(node -> node.notes().forEach(out::println));
        out.println();
        out.println("Next:");
        String server = all.getFirst().addresses().get("http");
        out.println("  mainstay cluster status --server " + server);
        out.println("  kill a process, then check the status on another node");
        out.flush();
    }

    /// Returns the class of the root command, which is the program's entry point.
    private Class<?> mainClass() {
        return Check.present(spec, "no command line").root().userObject().getClass();
    }
}
