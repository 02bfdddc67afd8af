package io.mainstay.server.command;

import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.modules.ServerModules;
import io.mainstay.server.node.LoggingSetup;
import io.mainstay.server.node.StartedNode;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/// Loads the classes of the common commands and of a node while the JVM records its AOT cache.
final class WarmUpRun {

    private WarmUpRun() {}

    static void run(CommandSpec root, NodeStarter starter) {
        try {
            Path directory = Files.createTempDirectory("mainstay-warm-up");
            LoggingSetup.configure(false, "INFO");
            try (StartedNode node = starter.start(temporaryConfig(directory))) {
                runCommands(
                        root.commandLine(), Objects.requireNonNull(node.addresses().get("http")));
            } finally {
                new TemporaryDirectory(directory).close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void runCommands(CommandLine line, String server) {
        PrintWriter out = line.getOut();
        PrintWriter err = line.getErr();
        PrintWriter discard = new PrintWriter(Writer.nullWriter());
        line.setOut(discard).setErr(discard);
        line.execute("--help");
        line.execute("status", "--server", server);
        line.execute("registry", "services", "--server", server);
        line.execute("user", "list", "--server", server);
        line.execute("config", "show", "--effective");
        line.setOut(out).setErr(err);
    }

    /// Configures a node that conflicts with no other: a temporary directory and free ports.
    private static NodeConfig temporaryConfig(Path directory) {
        Map<String, String> flags = new HashMap<>();
        flags.put("data.dir", directory.toString());
        flags.put("journal.segment-bytes", "16MiB");
        ServerModules.MAINSTAY.heads().stream()
                .flatMap(head -> head.ports().stream())
                .forEach(port -> flags.put(port.id() + ".port", "0"));
        try {
            return ConfigLoader.load(null, flags, Map.of());
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }
}
