package io.mainstay.head.gateway;

import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NodeOutage;
import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.Head;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.HeadLogin;
import io.mainstay.head.base.HeadPort;
import io.mainstay.head.base.HeadPort.Encryption;

import java.io.IOException;
import java.util.List;

/// Declares the gateway's ports, settings and metrics, and starts [GatewayHead].
public final class GatewayHeadFactory implements HeadFactory {

    static final HeadPort PLAIN =
            new HeadPort(
                    "gateway",
                    8000,
                    "HTTP gateway that routes requests to services; opens with the first route");
    static final HeadPort SECURE =
            new HeadPort("gateway-tls", 8443, "HTTP gateway over TLS", Encryption.ALWAYS);

    private static final Setting MAX_CONNECTIONS =
            Setting.number(
                    "gateway.max-connections",
                    "20000",
                    "connections",
                    1,
                    1_000_000,
                    "Maximum number of concurrent client connections to the gateway. Further connections are closed.");

    static final Setting ACCESS_LOG =
            Setting.of(
                    Setting.Type.SWITCH,
                    "gateway.access-log",
                    "false",
                    "Log one line for each gateway request.");

    private static final Setting CERTIFICATES =
            Setting.of(
                    Setting.Type.PATH,
                    SniCertificateStore.KEY,
                    "",
                    "Directory with the gateway's server certificates: NAME.crt and NAME.key, or subdirectories as certbot and Kubernetes write them. The certificate is selected by SNI host name. Changed files are reloaded within seconds.");

    static final Setting STATIC_ROOT =
            Setting.of(
                    Setting.Type.PATH,
                    "gateway.static-root",
                    "",
                    "Directory with a subdirectory for each namespace, whose files that namespace's routes may publish with the filter StaticFiles. Without it, the gateway serves no files.");
    static final Setting ZONE =
            Setting.of(
                    Setting.Type.TEXT,
                    "gateway.zone",
                    "",
                    "Zone of this node, for routes that prefer instances in the same zone.");

    static final Setting SERVICE_CA =
            Setting.of(
                    Setting.Type.CERTIFICATE,
                    "gateway.service-ca",
                    "",
                    "PEM file with CA certificates for verifying upstream services, in addition to Java's trust store.");

    static final Setting SERVICE_CERTIFICATES =
            Setting.of(
                    Setting.Type.PATH,
                    "gateway.service-certificates",
                    "",
                    "Directory with client certificates that the gateway presents to services: NAME.crt and NAME.key, for routes with the metadata client-certificate: NAME.");

    static final Setting CLIENT_CA =
            Setting.of(
                    Setting.Type.CERTIFICATE,
                    "gateway-tls.client-ca",
                    "",
                    "PEM file with CA certificates for verifying clients. If set, the port requests client certificates. A client without one is still accepted, unless the route requires authentication.");

    static final Setting CLIENT_REVOKED =
            Setting.of(
                    Setting.Type.PATH,
                    "gateway-tls.client-revoked",
                    "",
                    "PEM file with the certificate revocation lists (CRLs) of the CAs in gateway-tls.client-ca. A changed file is reloaded within seconds.");

    @Override
    public List<HeadPort> ports() {
        return List.of(PLAIN, SECURE);
    }

    @Override
    public HeadLogin login() {
        return HeadLogin.NONE;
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
                STATIC_ROOT,
                ZONE);
    }

    @Override
    public boolean toleratesPortConflict() {
        return true;
    }

    /// Routes and upstreams need no other node.
    @Override
    public boolean keepsClientsDuring(NodeOutage outage) {
        return true;
    }

    @Override
    public Head start(HeadContext context) throws IOException {
        GatewayHead head =
                GatewayHead.start(context, context.settings().intValue(MAX_CONNECTIONS.key()));
        context.meters()
                .gauge(
                        Metric.of("mainstay.gateway.clients", "Open client connections"),
                        head::clientCount);
        return head;
    }
}
