package io.mainstay.head.dtm;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsKeyMaterial.InvalidFileException;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.vertx.core.Vertx;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// Starts the listener for dtm's gRPC service.
public final class DtmGrpcHeadFactory implements HeadFactory {

    private static final HeadPort PORT =
            new HeadPort(
                    "dtm-grpc",
                    36790,
                    "dtm gRPC API for distributed transactions",
                    Encryption.WITH_CERTIFICATE);

    /// Serves TLS while `tls.allow-plaintext` keeps the main port in plaintext.
    private static final HeadPort TLS =
            new HeadPort(
                    "dtm-grpc-tls",
                    36791,
                    "dtm gRPC API over TLS, for a migration",
                    Encryption.ALWAYS,
                    false);

    private static final int IDLE_SECONDS = 120;
    private static final int CALLS_PER_CONNECTION = 1_000;
    private static final int HEADER_BYTES = 32 << 10;
    private static final long CLOSE_SECONDS = 5;

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT, TLS);
    }

    /// The second port is disabled whenever the main port is.
    @Override
    public boolean isEnabled(SettingValues values) {
        return PORT.isEnabled(values);
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        Messaging messaging = context.services().get(Messaging.class);
        GlobalTransactionCoordinator transactions =
                context.services().get(GlobalTransactionCoordinator.class);
        QueueBranchAuthorizer authorizer =
                new QueueBranchAuthorizer(
                        context.authenticator(ClientProtocol.DTM),
                        () -> messaging.topology().view());
        DtmGrpcRouter router =
                new DtmGrpcRouter(
                        new DtmTransactionHandler(transactions, authorizer),
                        new MessageTopicCalls(transactions, authorizer),
                        context.authenticator(ClientProtocol.DTM),
                        context.settings().intValue(WebServerConfig.BODY_MAX_BYTES.key()));
        Running running = new Running(new ArrayList<>(), new ArrayList<>());
        try {
            for (HeadPort port : ports()) {
                if (port.isEnabled(context.settings())) {
                    listen(context, port, router, running);
                }
            }
        } catch (PortUnavailableException unavailable) {
            running.close();
            throw unavailable;
        }
        return running;
    }

    private static void listen(
            HeadContext context, HeadPort headPort, DtmGrpcRouter router, Running running)
            throws PortUnavailableException {
        int port = headPort.port(context.settings());
        HttpServerOptions options =
                new HttpServerOptions()
                        .setHost(context.host())
                        .setPort(port)
                        .setIdleTimeout(IDLE_SECONDS)
                        .setInitialSettings(
                                new Http2Settings()
                                        .setMaxConcurrentStreams(CALLS_PER_CONNECTION)
                                        .setMaxHeaderListSize(HEADER_BYTES));
        TlsKeyFiles tls = headPort.acceptsPlaintext(context.settings()) ? null : context.tls();
        try {
            if (tls != null) {
                WebServer.enableTls(
                        options.setUseAlpn(true), tls, TlsSettings.clientCa(context.settings()));
            }
            HttpServer server =
                    context.services()
                            .get(Vertx.class)
                            .createHttpServer(options)
                            .connectionHandler(WebServer::limitDecoderBuffer)
                            .requestHandler(router)
                            .listen()
                            .toCompletionStage()
                            .toCompletableFuture()
                            .join();
            running.servers().add(server);
            running.endpoints()
                    .add(
                            new Endpoint(
                                    headPort.id(),
                                    tls == null ? "http" : "https",
                                    context.host(),
                                    server.actualPort()));
        } catch (CompletionException | InvalidFileException failed) {
            throw PortUnavailableException.of(
                    headPort.id(),
                    context.host(),
                    port,
                    failed.getCause() == null ? failed : failed.getCause());
        }
    }

    /// The lists do not change once the head has started.
    private record Running(List<HttpServer> servers, List<Endpoint> endpoints) implements Head {

        @Override
        public void close() {
            for (HttpServer server : servers) {
                server.close()
                        .toCompletionStage()
                        .toCompletableFuture()
                        .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(_ -> null)
                        .join();
            }
        }
    }
}
