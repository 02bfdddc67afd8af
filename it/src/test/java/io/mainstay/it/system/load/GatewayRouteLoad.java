package io.mainstay.it.system.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/// Creates a [RegisterLoad] on a route. The route puts its version into the path of each request,
/// and the upstream responds with that path.
final class GatewayRouteLoad {

    private static final String ROUTE =
            """
            {"uri": "%s", "predicates": ["Path=/echo"], "filters": ["SetPath=/%s"]}
            """;

    private GatewayRouteLoad() {}

    static RegisterLoad create(LoadContext context) throws IOException {
        HttpServer upstream =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        upstream.createContext("/", GatewayRouteLoad::echoPath);
        upstream.start();
        String url = ExtraPorts.url(upstream.getAddress().getPort());
        RegisterLoad load = new RegisterLoad(context, "gateway");
        load.<AutoCloseable>own(() -> upstream.stop(0));
        load.writeWith(
                (node, text) ->
                        RegisterLoad.call(
                                "PUT",
                                node.httpUrl() + "/api/v1/gateway/routes/echo",
                                ROUTE.formatted(url, text)));
        load.readAt(
                RegisterLoad.Consistency.BOUNDED_LAG,
                node -> ExtraPorts.url(context.ports(node).gateway()) + "/echo");
        return load;
    }

    private static void echoPath(HttpExchange exchange) throws IOException {
        try (exchange) {
            byte[] body = exchange.getRequestURI().getPath().getBytes(UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
