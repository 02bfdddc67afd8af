package io.mainstay.head.http.messaging;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.base.BrokerDefinitions.ImportResult;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.PortAccess;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.head.web.RequestBodyReader;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/// `/api/v1/messaging/definitions`: exports and imports users and topology as one file. Requires
/// ADMIN, because the file contains password hashes.
final class DefinitionCalls {

    private static final Logger LOG = LoggerFactory.getLogger(DefinitionCalls.class);
    private static final int BODY_BYTES = 64 << 20;
    private static final String PATH = "/api/v1/messaging/definitions";

    private final AccessControl access;
    private final PortAccess ports;

    /// `null` if this node serves no messaging.
    private final @Nullable BrokerDefinitions definitions;

    DefinitionCalls(
            @Nullable BrokerDefinitions definitions, AccessControl access, PortAccess ports) {
        this.definitions = definitions;
        this.access = access;
        this.ports = ports;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        PATH,
                        AdminPermission.ADMINISTER,
                        ResponseType.OTHER,
                        this::export),
                new AdminRoute(
                        HttpMethod.POST,
                        PATH,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ImportedDefinitionsJson.class),
                        this::load));
    }

    private void export(AdminRequest request) {
        BrokerDefinitions service = definitions;
        if (service == null) {
            respondUnavailable(request);
        } else {
            AdminAuditLog.log(request.principal(), "export of definitions", "done");
            request.respondUntyped(200, service.export());
        }
    }

    private static void respondUnavailable(AdminRequest request) {
        request.respondError(503, "messaging", "messaging is not available on this node", "");
    }

    private void load(AdminRequest request) {
        BrokerDefinitions service = definitions;
        if (service == null) {
            respondUnavailable(request);
            return;
        }
        RequestBodyReader.read(
                request.http(),
                BODY_BYTES,
                bytes -> {
                    Context loop = Vertx.currentContext();
                    boolean wasOpen = !access.isAuthRequired();
                    service.load(
                                    bytes,
                                    request.principal().displayName(),
                                    task -> loop.runOnContext(ignored -> task.run()))
                            .whenComplete(
                                    (loaded, failure) ->
                                            loop.runOnContext(
                                                    ignored ->
                                                            respond(
                                                                    request, wasOpen, loaded,
                                                                    failure)));
                });
    }

    /// @param wasOpen whether messaging required no credentials before the import
    private void respond(
            AdminRequest request,
            boolean wasOpen,
            @Nullable ImportResult loaded,
            @Nullable Throwable failure) {
        if (loaded == null) {
            LOG.error("Cannot import definitions", failure);
            request.respondError(
                    500, "fault", "cannot import the definitions: see the node's log", "");
        } else if (!loaded.parseError().isEmpty()) {
            request.respondError(
                    400,
                    "definitions",
                    loaded.parseError(),
                    "a definitions file exported by RabbitMQ or Mainstay");
        } else {
            List<String> closed =
                    wasOpen && access.isAuthRequired() ? ports.closedByFirstUser() : null;
            request.respond(
                    200,
                    new ImportedDefinitionsJson(
                            loaded.items(), loaded.skipped(), loaded.rejected(), closed));
        }
    }
}
