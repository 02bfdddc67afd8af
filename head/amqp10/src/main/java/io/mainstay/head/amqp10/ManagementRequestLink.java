package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.management.ManagementHandler;
import io.mainstay.head.amqp10.management.ManagementResponse;
import io.mainstay.head.amqp10.message.MessageSections;
import io.mainstay.head.amqp10.message.NodeAddress;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.Amqp10Frame;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;

import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Properties;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.Attach;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.UUID;

/// Receives the requests of RabbitMQ's management link pair. A request's subject is an HTTP method, and its `to` is a path.
final class ManagementRequestLink extends ReceivingLink {

    static final String ADDRESS = "/management";
    static final Map<Symbol, Object> PAIRED = Map.of(Symbol.valueOf("paired"), true);

    private String name = "";

    ManagementRequestLink(Amqp10Session session, Attach request) {
        super(session, request, Amqp10Frame.MAX_BYTES);
    }

    @Override
    void onAttach(Attach request) throws ClientException {
        name = NodeAddress.checkLength(request.getName());
        acceptTarget(new Target().setAddress(ADDRESS), PAIRED);
    }

    @Override
    void onMessage(Incoming delivery, MessageSections message) throws ClientException {
        ManagementResponseLink responses = session.findResponseLink(name);
        if (responses == null || !responses.canRespond()) {
            throw new ClientException(
                    Kind.INVALID,
                    "A management request needs a receiving link of the same name, with credit and an open session window");
        }
        Properties request = message.properties();
        Object id = request.getMessageId();
        boolean hasValidId =
                id instanceof String
                        || id instanceof UUID
                        || id instanceof UnsignedLong
                        || id instanceof Binary;
        if (!hasValidId
                || request.getSubject() == null
                || request.getTo() == null
                || delivery.transaction() != null) {
            throw Amqp10Exception.invalidField(
                    "A management request needs message-id, subject and to, and cannot be part of a transaction");
        }
        Object body = message.decodeValue();
        settle(delivery, Accepted.getInstance());
        if (request.getSubject().equals("PUT")
                && request.getTo().equals("/auth/tokens")
                && body instanceof Binary secret) {
            connection.await(
                    connection.login(
                            connection.client().user().name(),
                            new String(secret.asByteArray(), StandardCharsets.UTF_8)),
                    _ -> responses.respond(id, ManagementResponse.NO_CONTENT));
            return;
        }
        connection.await(
                new ManagementHandler(connection.client(), connection.listener().nodeName())
                        .handle(request.getSubject(), request.getTo(), body),
                response -> responses.respond(id, response),
                session::end);
    }
}
