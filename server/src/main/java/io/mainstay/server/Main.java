package io.mainstay.server;

import io.mainstay.cli.CliErrorHandlers;
import io.mainstay.cli.CommandTree;
import io.mainstay.cli.VersionCommand;
import io.mainstay.cli.main.AdminCliMain;
import io.mainstay.server.command.ClusterUpCommand;
import io.mainstay.server.command.CompletionCommand;
import io.mainstay.server.command.ConfigCommand;
import io.mainstay.server.command.DoctorCommand;
import io.mainstay.server.command.JournalCommand;
import io.mainstay.server.command.MigrateCommand;
import io.mainstay.server.command.NodeStarter;
import io.mainstay.server.command.PromoteCommand;
import io.mainstay.server.command.RecoverCommand;
import io.mainstay.server.command.RestoreCommand;
import io.mainstay.server.command.StartCommand;
import io.mainstay.server.command.UserInitCommand;
import io.mainstay.server.node.ServerNode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Locale;
import java.util.Set;

/// The entry point of `mainstay COMMAND`.
@Command(
        name = "mainstay",
        description = "The backbone of a microservice system in one program.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay demo          run a demo with real services",
            "  mainstay start         run a node",
            "  mainstay status        show the node's status",
            "",
            "demo, test, bench, package and install-client exist only in a source checkout",
            "and have their own --help."
        })
public final class Main implements Runnable {

    /// Commands that inspect the other commands.
    private static final Set<String> NEED_FULL_TREE =
            Set.of("completion", "complete-names", "doctor");

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    private boolean help;

    @Option(
            names = {"-V", "--version"},
            description = "Shows version and commit.")
    private boolean version;

    @CommandLine.Spec private CommandLine.Model.@Nullable CommandSpec spec;

    private Main() {}

    /// Builds the full command tree.
    public static CommandLine commandLine(NodeStarter starter) {
        return CliErrorHandlers.install(commands(starter, List.of()).root());
    }

    /// Builds only the part of the command tree that `arguments` need.
    static CommandLine commandLine(NodeStarter starter, String... arguments) {
        if (arguments.length == 0 || NEED_FULL_TREE.contains(arguments[0])) {
            return commandLine(starter);
        }
        CommandTree partial = commands(starter, List.of(arguments));
        // An unknown command needs the full tree, to suggest similar commands.
        boolean option = arguments[0].equals("--version") || arguments[0].equals("-V");
        return partial.isEmpty() && !option
                ? commandLine(starter)
                : CliErrorHandlers.install(partial.root());
    }

    private static CommandTree commands(NodeStarter starter, List<String> arguments) {
        return AdminCliMain.addAdminCommands(
                new CommandTree(new CommandLine(new Main()), arguments)
                        .extend("user", UserInitCommand.class)
                        .extend("cluster", ClusterUpCommand.class, RecoverCommand.class)
                        .add("start", () -> new StartCommand(starter))
                        .add("migrate", MigrateCommand::new)
                        .add("restore", () -> new RestoreCommand(starter))
                        .add("promote", () -> new PromoteCommand(starter))
                        .add("journal", JournalCommand::new)
                        .add("config", ConfigCommand::new)
                        .add("doctor", () -> new DoctorCommand(starter))
                        .add("completion", CompletionCommand::new));
    }

    public static void main(String[] arguments) {
        // Programs parse the numbers in responses and messages, whatever the machine's locale is.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        // Not a method reference, which would load the node's classes for every command.
        NodeStarter starter = config -> ServerNode.start(config);
        System.exit(commandLine(starter, arguments).execute(arguments));
    }

    @Override
    public void run() {
        if (spec == null) {
            return;
        }
        if (version) {
            spec.commandLine().getOut().println(VersionCommand.versionLine());
            spec.commandLine().getOut().flush();
        } else {
            spec.commandLine().usage(spec.commandLine().getOut());
        }
    }
}
