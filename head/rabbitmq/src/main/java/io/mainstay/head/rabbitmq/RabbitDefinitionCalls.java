package io.mainstay.head.rabbitmq;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Handles `/api/definitions`: exports and imports all definitions, or those of one virtual host.
final class RabbitDefinitionCalls {

    /// Enough for a few hundred thousand queues.
    private static final int BODY_BYTES = 64 << 20;

    private static final String ALL = "/api/definitions";
    private static final String VHOST_PATH = ALL + "/{vhost}";

    private RabbitDefinitionCalls() {}

    static List<ManagementRoute> routes() {
        return List.of(
                ManagementRoute.get(
                        ALL,
                        RequiredUserTag.ADMINISTRATOR,
                        request ->
                                download(request, DefinitionsExport.exportAll(request.services()))),
                ManagementRoute.get(
                        VHOST_PATH,
                        RequiredUserTag.ADMINISTRATOR,
                        request ->
                                download(
                                        request,
                                        DefinitionsExport.exportVhost(
                                                request.vhost(), request.services()))),
                ManagementRoute.post(
                        ALL,
                        RequiredUserTag.ADMINISTRATOR,
                        request -> importDefinitions(request, null)),
                ManagementRoute.post(
                        VHOST_PATH,
                        RequiredUserTag.ADMINISTRATOR,
                        request ->
                                importDefinitions(
                                        request, request.pathParam(ManagementRoute.VHOST))));
    }

    private static void download(RabbitRequest request, Map<String, @Nullable Object> definitions)
            throws ManagementApiException {
        String file = request.query("download");
        if (file != null && file.matches("[A-Za-z0-9._@-]{1,100}")) {
            request.http()
                    .response()
                    .putHeader("Content-Disposition", "attachment; filename=" + file);
        }
        request.respond(200, definitions);
    }

    private static void importDefinitions(RabbitRequest request, @Nullable String vhost) {
        request.readBody(
                BODY_BYTES,
                body ->
                        request.await(
                                DefinitionsImport.run(
                                        request.services(),
                                        request.caller(),
                                        request.loop(),
                                        body,
                                        vhost),
                                result -> respond(request, result)));
    }

    /// Responds with 204, like RabbitMQ, if the import matches the file exactly, or with 200 and
    /// the list of differences.
    private static void respond(RabbitRequest request, DefinitionsImport.Result result)
            throws ManagementApiException {
        result.log();
        if (!result.failures().isEmpty()) {
            throw ManagementApiException.badRequest(
                    "%d of %d definitions were rejected and the others were imported: %s"
                            .formatted(
                                    result.failures().size(),
                                    result.items(),
                                    result.summarize(result.failures())));
        }
        if (result.notes().isEmpty()) {
            request.respondEmpty(204);
        } else {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("imported", result.items());
            fields.put("left_out", result.notes());
            request.respond(200, fields);
        }
    }
}
