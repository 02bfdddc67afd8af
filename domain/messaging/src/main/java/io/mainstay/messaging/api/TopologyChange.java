package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;

/// A request to change the topology. Conditions on the current state (existence, equivalence, use)
/// are checked when the change is applied. The caller is responsible for authorization.
public sealed interface TopologyChange {

    record DeclareExchange(
            String vhost,
            String name,
            String type,
            boolean durable,
            boolean autoDelete,
            boolean internal,
            FieldTable arguments)
            implements TopologyChange {}

    record DeleteExchange(String vhost, String name, boolean ifUnused) implements TopologyChange {}

    /// @param owner the id of the connection that owns an exclusive queue; otherwise empty
    record DeclareQueue(
            String vhost,
            String name,
            boolean durable,
            boolean autoDelete,
            String owner,
            FieldTable arguments)
            implements TopologyChange {

        public DeclareQueue with(String argument, Object value) {
            return new DeclareQueue(
                    vhost, name, durable, autoDelete, owner, arguments.with(argument, value));
        }
    }

    /// Deletes the queue with its messages. The if-unused and if-empty conditions are checked by
    /// [QueueSession#delete], which knows the consumers and messages.
    ///
    /// @param id the incarnation to delete; nothing happens if the name now refers to another one
    record DeleteQueue(String vhost, String name, long id) implements TopologyChange {}

    /// Binds a queue or (`toExchange`) an exchange to the exchange `source`. Declaring the same
    /// binding again changes nothing.
    record Bind(
            String vhost,
            String source,
            String destination,
            boolean toExchange,
            String routingKey,
            FieldTable arguments)
            implements TopologyChange {}

    /// Removes a binding. It is not an error if the binding does not exist.
    record Unbind(
            String vhost,
            String source,
            String destination,
            boolean toExchange,
            String routingKey,
            FieldTable arguments)
            implements TopologyChange {}

    /// Creates or updates a virtual host. A new default queue type does not affect existing queues.
    record PutVhost(String name, VhostProfile profile) implements TopologyChange {

        public PutVhost(String name, String description) {
            this(name, VhostProfile.NONE.withDescription(description));
        }
    }

    /// Deletes a virtual host with everything in it.
    record DeleteVhost(String name) implements TopologyChange {}

    /// Patterns are regular expressions; an empty one allows nothing.
    record PutPermission(String user, String vhost, String configure, String write, String read)
            implements TopologyChange {}

    record DeletePermission(String user, String vhost) implements TopologyChange {}

    record PutTopicPermission(String user, String vhost, String exchange, String write, String read)
            implements TopologyChange {}

    /// @param exchange empty to delete the topic permissions for all exchanges
    record DeleteTopicPermission(String user, String vhost, String exchange)
            implements TopologyChange {}

    /// @param applyTo `queues`, `exchanges`, `all`, `classic_queues`, `quorum_queues` or `streams`
    /// @param operator whether this is an operator policy, whose limits cap those that users set
    record PutPolicy(
            String vhost,
            String name,
            String pattern,
            String applyTo,
            int priority,
            FieldTable definition,
            boolean operator)
            implements TopologyChange {}

    record DeletePolicy(String vhost, String name, boolean operator) implements TopologyChange {}

    /// Sets a limit of a virtual host. Existing resources above the new limit are kept. The limit
    /// is deleted with its virtual host.
    ///
    /// @param most the maximum; negative for no limit
    record PutVhostLimit(String vhost, VhostLimit limit, long most) implements TopologyChange {}

    record DeleteVhostLimit(String vhost, VhostLimit limit) implements TopologyChange {}

    /// Sets a limit of a user. Existing resources above the new limit are kept.
    ///
    /// @param most the maximum; negative for no limit
    record PutUserLimit(String user, UserLimit limit, long most) implements TopologyChange {}

    record DeleteUserLimit(String user, UserLimit limit) implements TopologyChange {}
}
