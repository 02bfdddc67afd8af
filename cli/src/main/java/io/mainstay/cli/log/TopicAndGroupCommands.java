package io.mainstay.cli.log;

import io.mainstay.cli.CommandTree;

/// Puts the commands on topics and consumer groups below the program.
public final class TopicAndGroupCommands {

    private TopicAndGroupCommands() {}

    public static CommandTree addTo(CommandTree tree) {
        return tree.add("topic", TopicCli::new).add("group", ConsumerGroupCli::new);
    }
}
