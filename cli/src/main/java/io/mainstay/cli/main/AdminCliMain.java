package io.mainstay.cli.main;

import io.mainstay.cli.BackupCommand;
import io.mainstay.cli.CliErrorHandlers;
import io.mainstay.cli.CommandTree;
import io.mainstay.cli.CompleteNamesCommand;
import io.mainstay.cli.StatusCommand;
import io.mainstay.cli.TopCommand;
import io.mainstay.cli.VersionCommand;
import io.mainstay.cli.access.AccessCli;
import io.mainstay.cli.access.RoleMappingCli;
import io.mainstay.cli.cluster.ClusterCli;
import io.mainstay.cli.coordination.CoordinationCommands;
import io.mainstay.cli.document.DocumentCli;
import io.mainstay.cli.gateway.RouteCli;
import io.mainstay.cli.job.JobCli;
import io.mainstay.cli.kv.KvCli;
import io.mainstay.cli.log.TopicAndGroupCommands;
import io.mainstay.cli.messaging.MessagingCommands;
import io.mainstay.cli.namespace.NamespaceCli;
import io.mainstay.cli.namespace.TeamCli;
import io.mainstay.cli.redis.RedisCli;
import io.mainstay.cli.registry.RegistryCli;
import io.mainstay.cli.rehearsal.AotTrainingRun;
import io.mainstay.cli.rocketmq.RocketMqCli;
import io.mainstay.cli.server.SavedServerCli;
import io.mainstay.cli.transactions.TransactionCli;
import io.mainstay.cli.user.UserCli;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

import java.util.List;

/// Entry point for the commands that call a running node. It loads three jars instead of seventy,
/// so a command starts quickly. The launcher `bin/mainstay` runs it for these commands, and the
/// server's entry point for all others.
public final class AdminCliMain {

    private AdminCliMain() {}

    public static void main(String[] arguments) {
        System.exit(commandLine(arguments).execute(arguments));
    }

    /// Builds a command line with only the command that `arguments` name. Registers all commands if
    /// there are no arguments, and for completion.
    public static CommandLine commandLine(String... arguments) {
        CommandLine root = new CommandLine(CommandSpec.create().name("mainstay"));
        boolean all = arguments.length == 0 || arguments[0].equals("complete-names");
        CommandTree tree =
                new CommandTree(root, all ? List.of() : List.of(arguments))
                        .add("rehearse", () -> new AotTrainingRun(AdminCliMain::commandLine));
        return CliErrorHandlers.install(addAdminCommands(tree).root());
    }

    /// Adds the commands that call a running node. The server's entry point has them too.
    public static CommandTree addAdminCommands(CommandTree tree) {
        tree.add("status", StatusCommand::new)
                .add("top", TopCommand::new)
                .add("server", SavedServerCli::new)
                .add("registry", RegistryCli::new)
                .add("user", UserCli::new)
                .add("access", AccessCli::new)
                .add("role-mapping", RoleMappingCli::new)
                .add("team", TeamCli::new)
                .add("namespace", NamespaceCli::new)
                .add("route", RouteCli::new)
                .add("document", DocumentCli::new)
                .add("redis", RedisCli::new)
                .add("kv", KvCli::new)
                .add("transaction", TransactionCli::new)
                .add("job", JobCli::new)
                .add("rocketmq", RocketMqCli::new)
                .add("backup", BackupCommand::new)
                .add("complete-names", CompleteNamesCommand::new)
                .add("cluster", ClusterCli::new)
                .add("version", VersionCommand::new);
        MessagingCommands.addTo(tree);
        TopicAndGroupCommands.addTo(tree);
        return CoordinationCommands.addTo(tree);
    }
}
