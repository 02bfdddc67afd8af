package io.mainstay.messaging.api;

import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.Since;
import io.mainstay.common.codec.Tag;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.command.PutVhostCodec;

/// A request to change the topology. Conditions on the current state (existence, equivalence, use)
/// are checked when the change is applied. The caller is responsible for authorization.
@Encoded
@Since(FormatLevel.FIRST)
public sealed interface TopologyChange {

    @Tag(3)
    record DeclareExchange(
            String vhost,
            String name,
            String type,
            boolean durable,
            boolean autoDelete,
            boolean internal,
            FieldTable arguments)
            implements TopologyChange {}

    @Tag(4)
    record DeleteExchange(String vhost, String name, boolean ifUnused) implements TopologyChange {}

    /// @param owner the id of the connection that owns an exclusive queue; otherwise empty
    @Tag(5)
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
    @Tag(6)
    record DeleteQueue(String vhost, String name, long id) implements TopologyChange {}

    /// Binds a queue or (`toExchange`) an exchange to the exchange `source`. Declaring the same
    /// binding again changes nothing.
    @Tag(7)
    record Bind(
            String vhost,
            String source,
            String destination,
            boolean toExchange,
            String routingKey,
            FieldTable arguments)
            implements TopologyChange {}

    /// Removes a binding. It is not an error if the binding does not exist.
    @Tag(8)
    record Unbind(
            String vhost,
            String source,
            String destination,
            boolean toExchange,
            String routingKey,
            FieldTable arguments)
            implements TopologyChange {}

    /// Creates or updates a virtual host. A new default queue type does not affect existing queues.
    @Tag({PutVhostCodec.WITH_DESCRIPTION, PutVhostCodec.WITH_PROFILE})
    @CodedBy(PutVhostCodec.class)
    record PutVhost(String name, VhostProfile profile) implements TopologyChange {

        public PutVhost(String name, String description) {
            this(name, VhostProfile.NONE.withDescription(description));
        }
    }

    /// Deletes a virtual host with everything in it.
    @Tag(10)
    record DeleteVhost(String name) implements TopologyChange {}

    /// Patterns are regular expressions; an empty one allows nothing.
    @Tag(11)
    record PutPermission(String user, String vhost, String configure, String write, String read)
            implements TopologyChange {}

    @Tag(12)
    record DeletePermission(String user, String vhost) implements TopologyChange {}

    @Tag(13)
    record PutTopicPermission(String user, String vhost, String exchange, String write, String read)
            implements TopologyChange {}

    /// @param exchange empty to delete the topic permissions for all exchanges
    @Tag(14)
    record DeleteTopicPermission(String user, String vhost, String exchange)
            implements TopologyChange {}

    /// @param applyTo `queues`, `exchanges`, `all`, `classic_queues`, `quorum_queues` or `streams`
    /// @param operator whether this is an operator policy, whose limits cap those that users set
    @Tag(15)
    record PutPolicy(
            String vhost,
            String name,
            String pattern,
            String applyTo,
            int priority,
            FieldTable definition,
            boolean operator)
            implements TopologyChange {}

    @Tag(16)
    record DeletePolicy(String vhost, String name, boolean operator) implements TopologyChange {}

    /// Sets a limit of a virtual host. Existing resources above the new limit are kept. The limit
    /// is deleted with its virtual host.
    ///
    /// @param most the maximum; negative for no limit
    @Tag(17)
    record PutVhostLimit(String vhost, VhostLimit limit, long most) implements TopologyChange {}

    @Tag(18)
    record DeleteVhostLimit(String vhost, VhostLimit limit) implements TopologyChange {}

    /// Sets a limit of a user. Existing resources above the new limit are kept.
    ///
    /// @param most the maximum; negative for no limit
    @Tag(19)
    record PutUserLimit(String user, UserLimit limit, long most) implements TopologyChange {}

    @Tag(20)
    record DeleteUserLimit(String user, UserLimit limit) implements TopologyChange {}
}
