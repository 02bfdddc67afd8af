package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandTree;

/// Registers the messaging commands on the root command.
public final class MessagingCommands {

    private MessagingCommands() {}

    public static CommandTree addTo(CommandTree tree) {
        return tree.add("queue", QueueCli::new)
                .add("exchange", ExchangeCli::new)
                .add("binding", BindingCli::new)
                .add("vhost", VhostCli::new)
                .add("policy", PolicyCli::new)
                .add("permission", PermissionCli::new)
                .add("definitions", DefinitionsCli::new)
                .add("publish", PublishCommand::new)
                .add("peek", PeekQueueCommand::new)
                .add("consume", ConsumeCommand::new)
                .add("tail", TailCommand::new)
                .add("connection", ConnectionCli::new)
                .add("mqtt", MqttCli::new)
                .add("jms", JmsCli::new);
    }
}
