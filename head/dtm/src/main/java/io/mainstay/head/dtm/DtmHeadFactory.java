package io.mainstay.head.dtm;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;
import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.web.CachingHostResolver;
import io.mainstay.head.web.FeatureEventLoops;
import io.mainstay.head.web.WebServer;
import io.mainstay.head.web.WebServerConfig;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.StoppableBranchCaller;
import io.vertx.core.Vertx;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Starts the listener for dtm's HTTP API, and registers the callers for HTTP and gRPC branches.
public final class DtmHeadFactory implements HeadFactory {

    private static final HeadPort PORT =
            new HeadPort(
                    "dtm",
                    36789,
                    "dtm HTTP API for distributed transactions",
                    Encryption.WITH_CERTIFICATE);

    private static final String TARGETS = "transactions.local-targets";

    @Override
    public List<HeadPort> ports() {
        return List.of(PORT);
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                Setting.of(
                        Type.LIST,
                        TARGETS,
                        "",
                        "Services on this node's own machine, such as localhost:8080, that may be called as branches when the node is reachable from other machines."));
    }

    /// Registers the branch callers even if the listener is disabled, so that open transactions
    /// continue.
    @Override
    public void prepare(HeadContext context) {
        Vertx vertx =
                context.services().get(FeatureEventLoops.class).of(FeatureEventLoops.Feature.DTM);
        HttpBranchCaller branches =
                new HttpBranchCaller(
                        vertx,
                        context.services().get(OutboundPolicy.class),
                        context.settings().list(TARGETS),
                        new BranchLoadBalancer(context.services().get(ServiceRegistry.class)),
                        new CachingHostResolver(vertx, context.platform().clock()));
        context.resources().accept(branches);
        BranchCaller http = stopOnShutdown(context, branches);
        GlobalTransactionCoordinator transactions =
                context.services().get(GlobalTransactionCoordinator.class);
        for (String scheme :
                List.of(
                        "http",
                        "https",
                        "lb",
                        "jsonrpc+http",
                        "jsonrpc+https",
                        "jsonrpc+lb",
                        "grpc")) {
            transactions.registerCaller(scheme, http);
        }
    }

    /// Parts are closed in reverse order, so the result is closed before `caller`.
    private static BranchCaller stopOnShutdown(HeadContext context, BranchCaller caller) {
        StoppableBranchCaller stoppable = new StoppableBranchCaller(caller);
        context.resources().accept(stoppable);
        return stoppable;
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        GlobalTransactionCoordinator transactions =
                context.services().get(GlobalTransactionCoordinator.class);
        NodeStatus node = context.services().get(NodeStatus.class);
        List<DtmRoute> routes = new ArrayList<>();
        Messaging messaging = context.services().get(Messaging.class);
        QueueBranchAuthorizer authorizer =
                new QueueBranchAuthorizer(
                        context.authenticator(ClientProtocol.DTM),
                        () -> messaging.topology().view());
        DtmTransactionHandler handler = new DtmTransactionHandler(transactions, authorizer);
        routes.addAll(
                new DtmCalls(
                                transactions,
                                handler,
                                context.node().version(),
                                () -> node.metrics(_ -> false))
                        .routes());
        routes.addAll(new JsonRpcCalls(handler.operations()).routes());
        routes.addAll(new DtmQueryCalls(transactions, context.platform().clock()).routes());
        routes.addAll(new MessageTopicCalls(transactions, authorizer).routes());
        WebServerConfig web = WebServerConfig.of(context, PORT);
        WebServer server =
                WebServer.start(
                        context.services()
                                .get(FeatureEventLoops.class)
                                .of(FeatureEventLoops.Feature.DTM),
                        web,
                        new DtmRouter(
                                routes,
                                context.authenticator(ClientProtocol.DTM),
                                context.loopback(),
                                web));
        return new DtmHead(server, web.endpoint(server.port()));
    }
}
