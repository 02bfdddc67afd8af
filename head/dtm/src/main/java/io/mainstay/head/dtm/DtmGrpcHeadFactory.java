package io.mainstay.head.dtm;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.ServerStreamTracer;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.io.IOException;
import java.util.List;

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

    private static final int CALLS_PER_CONNECTION = 1_000;
    private static final int HEADER_BYTES = 32 << 10;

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
                        context.authenticator(ClientProtocol.DTM));
        GrpcServer server =
                new GrpcServer(
                        context.traffic("dtm-grpc"),
                        new GrpcServer.CallLimits(
                                context.settings().intValue(WebServerConfig.BODY_MAX_BYTES.key()),
                                HEADER_BYTES,
                                CALLS_PER_CONNECTION),
                        builder -> {
                            // The memory limits count a request by its size on the wire.
                            builder.decompressorRegistry(
                                            DecompressorRegistry.emptyInstance()
                                                    .with(Codec.Identity.NONE, false))
                                    .addService(router.service());
                            context.services()
                                    .find(ServerStreamTracer.Factory.class)
                                    .ifPresent(builder::addStreamTracerFactory);
                        });
        for (HeadPort port : ports()) {
            server.listen(context, port);
        }
        return server;
    }
}
