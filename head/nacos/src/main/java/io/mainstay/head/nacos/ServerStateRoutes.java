package io.mainstay.head.nacos;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.configuration.api.Documents;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosJson;
import io.vertx.core.http.HttpMethod;

import java.util.List;

/// Serves the probes and the server state that scripts read before they log in.
final class ServerStateRoutes {
    /// The release of Nacos whose API this is. Tools choose their requests by it.
    private static final String API_VERSION = "3.1.0";

    private ServerStateRoutes() {}

    static void addTo(NacosRoutes routes, HeadContext context) {
        Documents documents = context.services().get(Documents.class);
        Authenticator authenticator = context.authenticator(ClientProtocol.NACOS);
        for (String prefix :
                List.of("/v1/console/health", "/v2/console/health", "/v3/admin/core/state")) {
            routes.openHttp(HttpMethod.GET, prefix + "/liveness", ServerStateRoutes::respondOk);
            routes.openHttp(
                    HttpMethod.GET,
                    prefix + "/readiness",
                    call ->
                            documents.read(
                                    call,
                                    _ -> respondOk(call),
                                    message -> call.fail(NacosException.unavailable(message))));
        }
        NacosJson.Writer state =
                NacosJson.objectOf(
                        out -> {
                            out.writeStringProperty("version", API_VERSION);
                            out.writeStringProperty("server", "mainstay");
                            out.writeStringProperty(
                                    "auth_enabled", Boolean.toString(authenticator.isRequired()));
                        });
        routes.openHttp(HttpMethod.GET, "/v1/console/server/state", call -> call.value(state));
        routes.openHttp(HttpMethod.GET, "/v3/admin/core/state", call -> call.value(state));
    }

    private static void respondOk(NacosHttpCall call) {
        if (call.version() == 1) {
            call.text("OK");
        } else {
            call.result(out -> out.writeString("ok"));
        }
    }
}
