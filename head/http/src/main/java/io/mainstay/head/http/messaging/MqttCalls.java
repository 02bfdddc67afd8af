package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.api.VhostView;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// `/api/v1/messaging/mqtt`: lists and deletes sessions and retained messages.
record MqttCalls(Supplier<MqttAdmin> mqtt) {
    private static final String SESSIONS = "/api/v1/messaging/mqtt/sessions";
    private static final String RETAINED = "/api/v1/messaging/mqtt/retained";

    record MqttSessionsJson(List<MqttSessionJson> items, @Nullable String cursor) {}

    record RetainedMessagesJson(List<RetainedMessageJson> items, @Nullable String cursor) {}

    List<AdminRoute> routes(MessagingCallSupport support) {
        return List.of(
                support.vhostRoute(
                        HttpMethod.GET,
                        SESSIONS,
                        MessagingCallSupport.MONITOR,
                        ResponseType.of(MqttSessionsJson.class),
                        this::listSessions),
                support.vhostRoute(
                        HttpMethod.DELETE,
                        SESSIONS + "/{clientId}",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        this::deleteSession),
                support.vhostRoute(
                        HttpMethod.GET,
                        RETAINED,
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(RetainedMessagesJson.class),
                        this::listRetained),
                support.vhostRoute(
                        HttpMethod.GET,
                        RETAINED + "/{topic}",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(RetainedMessageJson.class),
                        this::showRetained),
                support.vhostRoute(
                        HttpMethod.DELETE,
                        RETAINED + "/{topic}",
                        MessagingCallSupport.OPERATE,
                        ResponseType.of(ChangedTopologyJson.class),
                        this::deleteRetained));
    }

    private static MqttAdmin.NameRange rangeOf(AdminRequest request, CursorQuery page)
            throws BadRequestException {
        return new MqttAdmin.NameRange(
                request.query("prefix", ""), page.cursor(), page.readLimit());
    }

    private void listSessions(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        CursorQuery page = CursorQuery.of(request);
        Consumer<List<MqttAdmin.SessionSummary>> respond =
                read ->
                        request.respond(
                                200,
                                new MqttSessionsJson(
                                        page.items(
                                                read,
                                                each -> MqttSessionJson.of(each, messaging, vhost)),
                                        page.nextCursor(read, MqttAdmin.SessionSummary::clientId)));
        mqtt.get()
                .listSessions(
                        vhost,
                        rangeOf(request, page),
                        request.onLoop(result -> request.respondTo(result, respond)));
    }

    private void listRetained(AdminRequest request, Messaging messaging, VhostView vhost)
            throws BadRequestException {
        if (!VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
            return;
        }
        CursorQuery page = CursorQuery.of(request);
        Consumer<List<MqttAdmin.RetainedSummary>> respond =
                read ->
                        request.respond(
                                200,
                                new RetainedMessagesJson(
                                        page.items(read, RetainedMessageJson::of),
                                        page.nextCursor(read, MqttAdmin.RetainedSummary::topic)));
        mqtt.get()
                .listRetained(
                        vhost,
                        rangeOf(request, page),
                        request.onLoop(result -> request.respondTo(result, respond)));
    }

    private void showRetained(AdminRequest request, Messaging messaging, VhostView vhost) {
        if (VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
            Consumer<MqttAdmin.RetainedSummary> respond =
                    message -> request.respond(200, RetainedMessageJson.of(message));
            mqtt.get()
                    .readRetained(
                            vhost,
                            request.pathParam(0),
                            request.onLoop(result -> request.respondTo(result, respond)));
        }
    }

    private void deleteSession(AdminRequest request, Messaging messaging, VhostView vhost) {
        if (VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
            String clientId = request.pathParam(0);
            mqtt.get()
                    .deleteSession(
                            vhost,
                            clientId,
                            MessagingCallSupport.respondToDeletion(
                                    request, "MQTT session '" + clientId + "'"));
        }
    }

    private void deleteRetained(AdminRequest request, Messaging messaging, VhostView vhost) {
        if (VhostPermissionGuard.authorizeAllMessages(request, messaging, vhost)) {
            String topic = request.pathParam(0);
            mqtt.get()
                    .deleteRetained(
                            vhost,
                            topic,
                            MessagingCallSupport.respondToDeletion(
                                    request, "retained message '" + topic + "'"));
        }
    }
}
