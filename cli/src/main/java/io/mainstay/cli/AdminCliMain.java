package io.mainstay.cli;

import io.mainstay.cli.access.AccessCli;
import io.mainstay.cli.cluster.ClusterCli;
import io.mainstay.cli.coordination.CoordinationCommands;
import io.mainstay.cli.gateway.RouteCli;
import io.mainstay.cli.job.JobCli;
import io.mainstay.cli.log.TopicAndGroupCommands;
import io.mainstay.cli.messaging.MessagingCommands;
import io.mainstay.cli.registry.RegistryCli;
import io.mainstay.cli.server.SavedServerCli;
import io.mainstay.cli.transactions.TransactionCli;
import io.mainstay.cli.user.UserCli;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// The commands on a running node as a program of their own: it needs three jars in place of seventy, so that a command
/// answers at once. The launcher `bin/mainstay` gives it the commands that it knows, and all others to the whole program.
public final class AdminCliMain {

    private AdminCliMain() {}

    public static void main(String[] arguments) {
        System.exit(commandLine(arguments).execute(arguments));
    }

    /// The command that `arguments` call; all of them without arguments, and for completion.
    public static CommandLine commandLine(String... arguments) {
        CommandLine root = new CommandLine(CommandSpec.create().name("mainstay"));
        boolean all = arguments.length == 0 || arguments[0].equals("complete-names");
        CommandTree tree =
                new CommandTree(root, all ? null : arguments[0])
                        .add("status", StatusCommand::new)
                        .add("server", SavedServerCli::new)
                        .add("registry", RegistryCli::new)
                        .add("user", UserCli::new)
                        .add("access", AccessCli::new)
                        .add("route", RouteCli::new)
                        .add("transaction", TransactionCli::new)
                        .add("job", JobCli::new)
                        .add("backup", BackupCommand::new)
                        .add("complete-names", CompleteNamesCommand::new)
                        .add("cluster", ClusterCli::new)
                        .add("version", VersionCommand::new)
                        .add("rehearse", AotTrainingRun::new);
        MessagingCommands.addTo(tree);
        TopicAndGroupCommands.addTo(tree);
        return CliErrorHandlers.install(CoordinationCommands.addTo(tree).root());
    }
}
