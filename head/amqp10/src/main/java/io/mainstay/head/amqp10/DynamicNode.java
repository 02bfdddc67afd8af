package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.message.JmsNodeType;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.messaging.api.JmsDestination;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.platform.Secrets;

import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.DeleteOnClose;
import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// A temporary queue or topic that a link has asked for.
///
/// @param queue the exclusive queue that it consists of
record DynamicNode(String address, String queue) {

    private static final Symbol LIFETIME_POLICY = Symbol.valueOf("lifetime-policy");

    static CompletableFuture<DynamicNode> create(
            Amqp10Connection connection,
            @Nullable JmsNodeType type,
            @Nullable Map<Symbol, Object> properties)
            throws ClientException {
        if (properties != null
                && properties.get(LIFETIME_POLICY) instanceof Object policy
                && !(policy instanceof DeleteOnClose)) {
            throw new ClientException(
                    Kind.UNSUPPORTED,
                    "The lifetime-policy of a dynamic node must be delete-on-close");
        }
        if (type != JmsNodeType.TEMPORARY_QUEUE && type != JmsNodeType.TEMPORARY_TOPIC) {
            return connection
                    .client()
                    .topology()
                    .declareQueue("", false, false, true, FieldTable.EMPTY)
                    .thenApply(
                            queue ->
                                    new DynamicNode(
                                            NodeAddress.format("", queue.name()), queue.name()));
        }
        JmsDestination destination = type.destination(Secrets.text(16));
        return connection
                .jms()
                .createTemporary(destination)
                .thenApply(
                        _ -> new DynamicNode(destination.routingKey(), destination.routingKey()));
    }

    CompletableFuture<Void> delete(Amqp10Connection connection) {
        return connection.client().topology().deleteQueue(queue, false, false).thenAccept(_ -> {});
    }
}
