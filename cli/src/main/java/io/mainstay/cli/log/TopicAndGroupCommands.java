package io.mainstay.cli.log;

import io.mainstay.cli.CommandTree;

/// Registers the topic and consumer group commands on the root command.
public final class TopicAndGroupCommands {

    private TopicAndGroupCommands() {}

    public static CommandTree addTo(CommandTree tree) {
        return tree.add("topic", TopicCli::new)
                .add("group", ConsumerGroupCli::new)
                .add("acl", AclCli::new);
    }
}
