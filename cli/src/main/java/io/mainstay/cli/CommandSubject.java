package io.mainstay.cli;

import picocli.CommandLine;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// The subjects by which `mainstay --help` and the command reference group the top-level commands.
public enum CommandSubject {
    NODES(
            "Nodes and cluster",
            "start status top cluster config doctor migrate backup restore promote journal"),
    SERVICES("Service registry and gateway", "registry route"),
    DOCUMENTS("Configuration documents", "document"),
    QUEUES(
            "Queues",
            "queue exchange binding vhost policy connection definitions publish peek consume tail mqtt jms"),
    TOPICS("Topics", "topic group acl rocketmq"),
    TRANSACTIONS("Transactions and jobs", "transaction"),
    COORDINATION("Coordination", "znode lock elect semaphore locks counter filter cache ids"),
    REDIS("Redis", "redis"),
    SECURITY("Security", "user role-mapping permission access team namespace"),
    TOOLS("Command line", "server completion version");

    private final String title;
    private final String commands;

    CommandSubject(String title, String commands) {
        this.title = title;
        this.commands = commands;
    }

    public String title() {
        return title;
    }

    /// Returns the subcommands of `root` that belong to this subject, in the order of the help.
    public List<CommandLine> commandsOf(CommandLine root) {
        List<CommandLine> found = new ArrayList<>();
        for (String name : commands.split(" ", -1)) {
            CommandLine command = root.getSubcommands().get(name);
            if (command != null) {
                found.add(command);
            }
        }
        for (CommandLine command : new LinkedHashSet<>(root.getSubcommands().values())) {
            if (command.getCommand() instanceof CommandGroup group && group.subject() == this) {
                found.add(command);
            }
        }
        return found;
    }

    /// Returns the first sentence of a command's description.
    public static String summary(CommandLine command) {
        String description = command.getCommandSpec().usageMessage().description()[0];
        int end = description.indexOf(". ");
        return end < 0 ? description : description.substring(0, end + 1);
    }
}
