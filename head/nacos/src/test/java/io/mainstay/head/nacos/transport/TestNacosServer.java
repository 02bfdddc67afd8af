package io.mainstay.head.nacos.transport;

import io.mainstay.access.api.LoginTokens;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.VerificationResult;
import io.mainstay.head.base.AuthCredentials;
import io.mainstay.head.base.AuthResult;
import io.mainstay.head.base.Authenticator;
import io.mainstay.head.base.traffic.ProtocolTraffic;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.platform.sim.SimClock;
import io.vertx.core.Vertx;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Serves routes on both transports, on free loopback ports and without a node.
public final class TestNacosServer implements AutoCloseable {
    /// The only valid token. Its user is bound to the namespace `shop`, which is also its home.
    public static final String TOKEN = "token-of-ann";

    private static final String HOST = "127.0.0.1";
    private final Vertx vertx;
    private final WebServer http;
    private final GrpcServer grpc;
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /// Takes ownership of `vertx`.
    public TestNacosServer(Vertx vertx, NacosRoutes routes) throws IOException {
        var clock = new SimClock(0);
        var authenticator = new NacosAuthenticator(new NoPasswords(), new OneToken(), clock);
        var connections = new NacosConnections(authenticator, clock);
        this.vertx = vertx;
        this.http =
                WebServer.start(
                        vertx,
                        1,
                        WebServerConfig.plain("nacos", HOST, 0),
                        new NacosHttpRouter(routes, authenticator, HostHeaderCheck.of(HOST, true)));
        var services = new NacosGrpcRouter(routes, connections).services();
        this.grpc =
                new GrpcServer(
                        ProtocolTraffic.untracked(NacosServer.GRPC_ID),
                        new GrpcServer.CallLimits(1 << 20, 8 << 10, 16),
                        builder -> builder.addTransportFilter(connections).addServices(services));
        grpc.listen(NacosServer.GRPC_ID, HOST, 0, null, null);
    }

    public TestGrpcClient connect() {
        return new TestGrpcClient(HOST, grpc.endpoints().getFirst().port());
    }

    /// @param headers alternating names and values
    public CompletableFuture<HttpResponse<String>> send(
            String method, String path, String form, String... headers) {
        var request =
                HttpRequest.newBuilder(URI.create("http://" + HOST + ":" + http.port() + path))
                        .timeout(Duration.ofMinutes(1))
                        .method(method, HttpRequest.BodyPublishers.ofString(form));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        client.shutdownNow();
        grpc.close();
        http.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    private static final class NoPasswords implements Authenticator {
        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public AuthResult checkFast(AuthCredentials credentials) {
            return new AuthResult.Denied();
        }

        @Override
        public void check(AuthCredentials credentials, Consumer<AuthResult> done) {
            done.accept(checkFast(credentials));
        }
    }

    private static final class OneToken implements LoginTokens {
        @Override
        public void issue(
                String user,
                long expiresAtMs,
                Consumer<String> issued,
                Consumer<String> unavailable) {
            issued.accept(TOKEN);
        }

        @Override
        public VerificationResult verify(String token, long nowMs) {
            return token.equals(TOKEN)
                    ? new VerificationResult.Granted(
                            new Principal("ann", Role.SERVICE, List.of("shop")).withHome("shop"))
                    : new VerificationResult.Denied();
        }
    }
}
