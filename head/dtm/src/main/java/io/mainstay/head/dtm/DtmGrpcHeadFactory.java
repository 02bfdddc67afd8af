package io.mainstay.head.dtm;

import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.PemKeyCertOptions;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// Starts the listener for dtm's gRPC service.
public final class DtmGrpcHeadFactory implements HeadFactory {

    private static final HeadPort PORT =
            new HeadPort("dtm-grpc", 36790, "dtm gRPC API for distributed transactions");

    private static final int IDLE_SECONDS = 120;
    private static final int CALLS_PER_CONNECTION = 1_000;
    private static final int HEADER_BYTES = 32 << 10;
    private static final long CLOSE_SECONDS = 5;

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public boolean requiresDataReplica() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        Messaging messaging = context.services().get(Messaging.class);
        GlobalTransactionCoordinator transactions =
                context.services().get(GlobalTransactionCoordinator.class);
        QueueBranchAuthorizer authorizer =
                new QueueBranchAuthorizer(
                        context.authenticator(), () -> messaging.topology().view());
        int port = PORT.port(context.settings());
        HttpServerOptions options =
                new HttpServerOptions()
                        .setHost(context.host())
                        .setPort(port)
                        .setIdleTimeout(IDLE_SECONDS)
                        .setInitialSettings(
                                new Http2Settings()
                                        .setMaxConcurrentStreams(CALLS_PER_CONNECTION)
                                        .setMaxHeaderListSize(HEADER_BYTES));
        TlsKeyFiles tls = context.tls();
        if (tls != null) {
            options.setSsl(true)
                    .setUseAlpn(true)
                    .setKeyCertOptions(
                            new PemKeyCertOptions()
                                    .setCertPath(tls.certificate().toString())
                                    .setKeyPath(tls.key().toString()));
        }
        DtmGrpcRouter router =
                new DtmGrpcRouter(
                        new DtmTransactionHandler(transactions, authorizer),
                        new MessageTopicCalls(transactions.topics(), authorizer),
                        context.authenticator(),
                        context.settings().intValue(WebServerConfig.BODY_MAX_BYTES.key()));
        try {
            HttpServer server =
                    context.services()
                            .get(Vertx.class)
                            .createHttpServer(options)
                            .requestHandler(router)
                            .listen()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .join();
            return new Running(
                    server,
                    new Endpoint(
                            PORT.id(),
                            tls == null ? "http" : "https",
                            context.host(),
                            server.actualPort()));
        } catch (CompletionException failed) {
            throw PortUnavailableException.of(
                    PORT.id(),
                    context.host(),
                    port,
                    failed.getCause() == null ? failed : failed.getCause());
        }
    }

    private record Running(HttpServer server, Endpoint endpoint) implements Head {

        @Override
        public List<Endpoint> endpoints() {
            return List.of(endpoint);
        }

        @Override
        public void close() {
            server.close()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
                    .exceptionally(_ -> null)
                    .join();
        }
    }
}
