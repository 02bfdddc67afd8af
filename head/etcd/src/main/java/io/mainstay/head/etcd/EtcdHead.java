package io.mainstay.head.etcd;

import static io.mainstay.head.etcd.EtcdHeadFactory.PORT;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.LoginTokens;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.ClusterListeners;
import io.mainstay.head.base.Endpoint;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.PortUnavailableException;
import io.mainstay.head.etcd.call.EtcdMethod;
import io.mainstay.head.etcd.call.EtcdNode;
import io.mainstay.head.etcd.call.EtcdTokenAuthenticator;
import io.mainstay.head.etcd.handler.EtcdClusterHandler;
import io.mainstay.head.etcd.handler.EtcdMethods;
import io.mainstay.head.etcd.transport.EtcdGrpcRouter;
import io.mainstay.head.etcd.transport.EtcdJsonRouter;
import io.mainstay.head.rpc.GrpcConnectionAdopter;
import io.mainstay.head.rpc.GrpcServer;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.HostHeaderCheck;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.platform.TimerService;

import java.util.List;

/// The etcd port. The HTTP server accepts all connections, and passes those of gRPC clients on.
final class EtcdHead implements Head {

    /// A request that exceeds its limit by less than this gets etcd's own error instead of gRPC's.
    private static final int REQUEST_SLACK_BYTES = 512 << 10;

    private static final int HEADER_BYTES = 32 << 10;
    private static final int CALLS_PER_CONNECTION = 10_000;

    private final GrpcServer grpc;
    private final WebServer web;
    private final Endpoint endpoint;
    private final TimerService.Task ticker;

    EtcdHead(HeadContext context) throws PortUnavailableException {
        SettingValues values = context.settings();
        var authenticator =
                new EtcdTokenAuthenticator(
                        context.authenticator(ClientProtocol.ETCD),
                        context.services().get(LoginTokens.class),
                        context.platform().clock());
        var node =
                new EtcdNode(
                        context,
                        authenticator,
                        values.intValue(EtcdHeadFactory.MAX_REQUEST_BYTES.key()),
                        values.intValue(EtcdHeadFactory.PROGRESS_SECONDS.key()));
        ClusterListeners cluster = context.services().get(ClusterListeners.class);
        AdvertisedAddress advertised =
                AdvertisedAddress.of(values, EtcdHeadFactory.ADVERTISED_ADDRESS.key());
        List<EtcdMethod> methods =
                EtcdMethods.all(
                        values.intValue(EtcdHeadFactory.MAX_TXN_OPS.key()),
                        new EtcdClusterHandler(cluster, PORT.id(), advertised),
                        authenticator);
        int messageBytes = node.maxRequestBytes() + REQUEST_SLACK_BYTES;
        // Base64 takes four bytes for three.
        WebServerConfig config = WebServerConfig.of(context, PORT, messageBytes / 3 * 4);
        var json =
                new EtcdJsonRouter(
                        node,
                        methods,
                        config,
                        HostHeaderCheck.of(context.host(), context.loopback()));
        // The memory limits count a request by its size on the wire.
        var uncompressed = DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false);
        grpc =
                new GrpcServer(
                        config.traffic(),
                        new GrpcServer.CallLimits(messageBytes, HEADER_BYTES, CALLS_PER_CONNECTION),
                        builder ->
                                builder.decompressorRegistry(uncompressed)
                                        .fallbackHandlerRegistry(
                                                new EtcdGrpcRouter(node, methods)));
        GrpcConnectionAdopter adopter = grpc.sharePort(context, PORT);
        try {
            web =
                    WebServer.startShared(
                            context.services()
                                    .get(FeatureEventLoops.class)
                                    .of(FeatureEventLoops.Feature.ETCD),
                            config,
                            json::handle,
                            (connection, resume) -> {
                                node.stores().batchWritesPerIteration(connection.eventLoop());
                                adopter.adopt(connection, resume);
                            });
        } catch (PortUnavailableException failed) {
            grpc.close();
            throw failed;
        }
        endpoint = config.endpoint(web.port());
        if (advertised != null) {
            cluster.advertise(
                    new Endpoint(
                            PORT.id(),
                            endpoint.scheme(),
                            advertised.host(),
                            advertised.port() == 0 ? web.port() : advertised.port()));
        }
        ticker = context.timers().every(EtcdNode.TICK, node::tick);
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(endpoint);
    }

    @Override
    public void close() {
        ticker.close();
        grpc.close();
        web.close();
    }
}
