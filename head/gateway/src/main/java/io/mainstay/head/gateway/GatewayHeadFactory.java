package io.mainstay.head.gateway;

import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.setting.Setting;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.route.Route;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadPort;

import java.io.IOException;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// The gateway, as a part of the node.
public final class GatewayHeadFactory implements HeadFactory {

    static final HeadPort PLAIN =
            new HeadPort(
                    "gateway",
                    8000,
                    "HTTP to services by the gateway's routes; opens with the first route");
    static final HeadPort SECURE = new HeadPort("gateway-tls", 8443, "the same over TLS", true);

    private static final Setting MAX_CONNECTIONS =
            Setting.number(
                    "gateway.max-connections",
                    "20000",
                    "connections",
                    1,
                    1_000_000,
                    "Connections of clients that the gateway has at once; one more is closed.");

    static final Setting ACCESS_LOG =
            Setting.of(
                    Setting.Type.SWITCH,
                    "gateway.access-log",
                    "false",
                    "Whether the log has a line for each request of the gateway.");

    private static final Setting CERTIFICATES =
            Setting.of(
                    Setting.Type.PATH,
                    SniCertificateStore.KEY,
                    "",
                    "Folder with certificates of the gateway's names: NAME.crt and NAME.key, or folders as certbot and Kubernetes write them. Clients get the one that bears the name they ask for; changed files are taken within seconds.");

    static final Setting ZONE =
            Setting.of(
                    Setting.Type.TEXT,
                    "gateway.zone",
                    "",
                    "Zone of this node, for routes that ask instances of the same zone first.");

    static final Setting SERVICE_CA =
            Setting.of(
                    Setting.Type.CERTIFICATE,
                    "gateway.service-ca",
                    "",
                    "PEM file with certificates that sign those of services, beside the ones that Java trusts.");

    static final Setting SERVICE_CERTIFICATES =
            Setting.of(
                    Setting.Type.PATH,
                    "gateway.service-certificates",
                    "",
                    "Folder with certificates that the gateway shows to services: NAME.crt and NAME.key, for routes with the metadata client-certificate: NAME.");

    static final Setting CLIENT_CA =
            Setting.of(
                    Setting.Type.CERTIFICATE,
                    "gateway-tls.client-ca",
                    "",
                    "PEM file with certificates that sign those of clients. With it the port asks clients for theirs; who has none is let in, unless a route wants to know who calls.");

    static final Setting CLIENT_REVOKED =
            Setting.of(
                    Setting.Type.PATH,
                    "gateway-tls.client-revoked",
                    "",
                    "With gateway-tls.client-ca: PEM file with lists of the certificates that those authorities have revoked. A changed file is taken within seconds.");

    @Override
    public List<HeadPort> ports() {
        return List.of(PLAIN, SECURE);
    }

    @Override
    public List<Setting> settings() {
        return List.of(
                MAX_CONNECTIONS,
                ACCESS_LOG,
                CERTIFICATES,
                CLIENT_CA,
                CLIENT_REVOKED,
                SERVICE_CA,
                SERVICE_CERTIFICATES,
                ZONE);
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        GatewayHead head =
                GatewayHead.start(context, context.settings().intValue(MAX_CONNECTIONS.key()));
        registerMetrics(context, head);
        return head;
    }

    private static void registerMetrics(HeadContext context, GatewayHead head) {
        Gateway gateway = context.services().get(Gateway.class);
        context.meters()
                .gauge(
                        Metric.of("mainstay.gateway.clients", "connections of clients"),
                        head::clientCount);
        context.meters()
                .gauge(
                        Metric.of("mainstay.gateway.running", "requests under way"),
                        () -> sum(gateway, route -> route.metrics().inFlight()));
        for (int statusClass = 1; statusClass <= 5; statusClass++) {
            int digit = statusClass;
            context.meters()
                    .counter(
                            Metric.of(
                                            "mainstay.gateway.requests",
                                            "requests by the status of their answers")
                                    .withLabel("status", digit + "xx"),
                            () -> sum(gateway, route -> route.metrics().responses(digit)));
        }
        context.meters()
                .counter(
                        Metric.of("mainstay.gateway.request.time", "time of all requests together")
                                .withUnit("seconds"),
                        () -> sum(gateway, route -> route.metrics().totalSeconds()));
        context.meters()
                .counter(
                        Metric.of("mainstay.gateway.retries", "requests that were sent once more"),
                        () -> sum(gateway, route -> route.metrics().retries()));
    }

    private static double sum(Gateway gateway, ToDoubleFunction<Route> metric) {
        return gateway.router().routes().stream().mapToDouble(metric).sum();
    }
}
