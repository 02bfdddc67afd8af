package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.RequestBodyReader;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.client.QueueExporter;
import io.mainstay.messaging.client.QueueImporter;
import io.mainstay.messaging.message.PublishId;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerResponse;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// Exports and imports the messages of a queue without loss, for `mainstay queue copy`. Both need an
/// ADMIN, because an import does not check properties such as `user_id`.
///
/// ```
/// frame    length (4) | sequence (8) | a StoredMessage of that length
/// export   queue id (8) | frames | -1 (4)
/// import   frames
/// ```
final class MessageTransferCalls {

    private static final String QUEUE = "/api/v1/messaging/queues/{queue}";
    private static final int END = -1;
    private static final int MAX_MESSAGES = 1_000;

    /// Fits the largest message that a node can be configured to accept.
    private static final int MAX_IMPORT_BYTES = 129 << 20;

    record ImportedMessagesJson(int accepted, long duplicates, String stopped) {}

    private MessageTransferCalls() {}

    /// @param alarm returns why a virtual host's publishers are blocked; empty if they are not
    static List<AdminRoute> routes(MessagingCallSupport support, UnaryOperator<String> alarm) {
        return List.of(
                support.vhostRoute(
                        HttpMethod.GET,
                        QUEUE + "/export",
                        AdminPermission.ADMINISTER,
                        ResponseType.OTHER,
                        MessageTransferCalls::export),
                support.vhostRoute(
                        HttpMethod.POST,
                        QUEUE + "/import",
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ImportedMessagesJson.class),
                        MessageCalls.unlessBlocked(alarm, MessageTransferCalls::importBatch)));
    }

    private static void export(AdminRequest request, Messaging messaging, VhostView vhost) {
        QueueView queue = MessagingCallSupport.findNonExclusiveQueue(request, vhost);
        if (queue == null) {
            return;
        }
        AdminAuditLog.log(request.principal(), "export of queue " + queue.name(), "started");
        HttpServerResponse response = request.http().response();
        response.setChunked(true).putHeader("Content-Type", "application/octet-stream");
        var _ = response.write(Buffer.buffer().appendLong(queue.id()));
        QueueExporter exporter =
                MessagingCallSupport.client(request, messaging)
                        .export(queue, new ResponseSink(request));
        response.closeHandler(_ -> exporter.cancel());
    }

    private record ResponseSink(AdminRequest request) implements QueueExporter.Sink {
        @Override
        public void write(Delivery delivery, Runnable onWritten) {
            ByteBuffer message = delivery.message().bytes();
            Buffer frame =
                    Buffer.buffer(Integer.BYTES + Long.BYTES + message.remaining())
                            .appendInt(message.remaining())
                            .appendLong(delivery.sequence());
            var _ =
                    request.http()
                            .response()
                            .write(frame.setBytes(frame.length(), message))
                            .onComplete(_ -> onWritten.run());
        }

        @Override
        public void onCompleted() {
            var _ = request.http().response().end(Buffer.buffer().appendInt(END));
        }

        @Override
        public void onFailed(String reason) {
            AdminAuditLog.log(
                    request.principal(),
                    "export of queue " + request.pathParam(0),
                    "failed: " + reason);
            var _ = request.http().response().end();
        }
    }

    private static void importBatch(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        String publisher = request.query("publisher", "");
        if (publisher.isEmpty()) {
            throw new BadRequestException(
                    "publisher", "publisher is missing", "a name for the source of the messages");
        }
        QueueView queue = MessagingCallSupport.findNonExclusiveQueue(request, vhost);
        if (queue == null) {
            return;
        }
        RequestBodyReader.read(
                request.http(),
                MAX_IMPORT_BYTES,
                body -> {
                    List<ComposedMessage> messages;
                    try {
                        messages =
                                parse(ByteBuffer.wrap(body), publisher, request.principal().name());
                    } catch (IllegalArgumentException
                            | IndexOutOfBoundsException
                            | BufferUnderflowException malformed) {
                        request.respondError(
                                400,
                                "body",
                                "the body is not a sequence of exported messages",
                                "1 to " + MAX_MESSAGES + " frames");
                        return;
                    }
                    MessagingCallSupport.client(request, messaging)
                            .importAll(
                                    queue,
                                    messages,
                                    result -> {
                                        AdminAuditLog.log(
                                                request.principal(),
                                                "import into queue " + queue.name(),
                                                result.accepted() + " accepted");
                                        request.respond(
                                                200,
                                                new ImportedMessagesJson(
                                                        result.accepted(),
                                                        result.duplicates(),
                                                        result.stopReason()));
                                    });
                });
    }

    private static List<ComposedMessage> parse(ByteBuffer body, String publisher, String user) {
        List<ComposedMessage> messages = new ArrayList<>();
        do {
            int length = body.getInt();
            long sequence = body.getLong();
            if (sequence < 0 || messages.size() == MAX_MESSAGES) {
                throw new IllegalArgumentException("a negative sequence, or too many messages");
            }
            messages.add(
                    QueueImporter.parse(
                            body.slice(body.position(), length),
                            PublishId.withGapTracking(publisher, sequence).scopedTo(user)));
            body.position(body.position() + length);
        } while (body.hasRemaining());
        return messages;
    }
}
