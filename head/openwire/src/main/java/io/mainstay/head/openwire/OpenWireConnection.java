package io.mainstay.head.openwire;

import io.mainstay.head.messaging.MessagingListener;
import io.mainstay.head.messaging.MessagingSocket;
import io.mainstay.head.openwire.wire.OpenWireFrameDecoder;
import io.mainstay.head.openwire.wire.OpenWireRequest;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConnectionControl;
import io.mainstay.head.openwire.wire.OpenWireRequest.ConnectionInfo;
import io.mainstay.head.openwire.wire.OpenWireRequest.KeepAlive;
import io.mainstay.head.openwire.wire.OpenWireRequest.RemoveConnection;
import io.mainstay.head.openwire.wire.OpenWireRequest.Send;
import io.mainstay.head.openwire.wire.OpenWireRequest.Shutdown;
import io.mainstay.head.openwire.wire.OpenWireRequest.WireFormatInfo;
import io.mainstay.messaging.client.BrokerClient;
import io.mainstay.messaging.client.ClientDetails;
import io.mainstay.messaging.client.ClientErrors;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.jms.JmsClient;
import io.mainstay.messaging.message.FieldTable;
import io.netty.channel.ChannelPipeline;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// One OpenWire socket: negotiates the format, logs in, and then passes commands to an
/// [OpenWireCommandRouter]. Confined to the event loop.
final class OpenWireConnection extends MessagingSocket {

    private static final int MIN_VERSION = 10;
    private static final int MAX_VERSION = 12;
    private static final String INACTIVITY_OPTION = "MaxInactivityDuration";
    private static final long MAX_INACTIVITY_MS = 30_000;
    private static final long MIN_INACTIVITY_MS = 300;

    /// The time after which clients start to send keep-alives.
    private static final long KEEP_ALIVE_DELAY_MS = 1_000;

    private final OpenWireResponder responder = new OpenWireResponder(this);
    private final OpenWireFrameDecoder decoder;
    private final TempDestinationAdvisor.Registry advisors;
    private @Nullable WireFormatInfo format;
    private long inactivityMs;
    private @Nullable String loginName;
    private @Nullable OpenWireCommandRouter router;

    OpenWireConnection(MessagingListener listener, TempDestinationAdvisor.Registry advisors) {
        super(listener);
        this.advisors = advisors;
        this.decoder = new OpenWireFrameDecoder(listener.messageMaxBytes());
    }

    @Override
    protected void addCodecs(ChannelPipeline pipeline) {
        pipeline.addLast(decoder);
    }

    @Override
    public long incompleteInputBytes() {
        return decoder.bufferedBytes();
    }

    @Override
    protected boolean isPublish(Object frame) {
        return ((OpenWireRequest) frame).command() instanceof Send;
    }

    @Override
    protected void onFrame(Object frame) throws ClientException {
        OpenWireRequest request = (OpenWireRequest) frame;
        responder.onCommand(request.command());
        switch (request.command()) {
            case WireFormatInfo info when format == null -> negotiate(info);
            case ConnectionInfo info when router == null -> connect(request, info);
            case KeepAlive _ -> {
                if (request.needsResponse()) {
                    sendHeartbeat();
                }
            }
            case ConnectionControl _ -> responder.succeed(request);
            case Shutdown _ -> close();
            case RemoveConnection(long lastDelivered) -> {
                CompletableFuture<?> closed = router().close(lastDelivered);
                router = null;
                await(
                        closed,
                        _ -> responder.succeed(request),
                        _ -> close(() -> responder.succeed(request)));
            }
            default -> router().handle(request);
        }
    }

    private OpenWireCommandRouter router() throws ClientException {
        if (router == null) {
            throw OpenWireRules.invalid("Expected ConnectionInfo");
        }
        return router;
    }

    /// An option applies only if both sides offer it, which rules out the cache, the tight encoding
    /// and stack traces.
    private void negotiate(WireFormatInfo offer) throws ClientException {
        format = offer;
        write(
                responder
                        .frame()
                        .wireFormatInfo(
                                MAX_VERSION,
                                Map.of(
                                        "TcpNoDelayEnabled",
                                        true,
                                        INACTIVITY_OPTION,
                                        MAX_INACTIVITY_MS,
                                        "MaxInactivityDurationInitalDelay",
                                        KEEP_ALIVE_DELAY_MS,
                                        "ProviderName",
                                        "Mainstay")));
        if (offer.version() < MIN_VERSION) {
            throw OpenWireRules.unsupported(
                    "OpenWire version %d (allowed: %d to %d)"
                            .formatted(offer.version(), MIN_VERSION, MAX_VERSION));
        }
        if (offer.options().get("ProviderVersion") instanceof String release
                && !release.startsWith("5.")) {
            responder.useJakartaExceptions();
        }
        if (offer.options().get(INACTIVITY_OPTION) instanceof Long ms && ms > 0) {
            inactivityMs = Math.clamp(ms, MIN_INACTIVITY_MS, MAX_INACTIVITY_MS);
            startHeartbeats(inactivityMs / 3, 2 * inactivityMs + KEEP_ALIVE_DELAY_MS);
        }
        write(
                responder
                        .frame()
                        .brokerInfo(
                                listener().nodeName() + "-" + channel().id().asLongText(),
                                listener().nodeName()));
    }

    private void connect(OpenWireRequest request, ConnectionInfo info) throws ClientException {
        if (format == null) {
            throw OpenWireRules.invalid("Expected WireFormatInfo");
        }
        String name = Objects.requireNonNullElse(info.user(), "");
        // Connection pools reuse a socket for a second ConnectionInfo.
        boolean isReuse = loginName != null;
        if (isReuse && !name.equals(loginName)) {
            throw OpenWireRules.unsupported("Changing the user of a socket");
        }
        loginName = name;
        int colon = name.lastIndexOf(':');
        String vhost = colon < 0 ? null : name.substring(0, colon);
        ClientDetails details = detailsOf(format, info);
        CompletableFuture<BrokerClient> opened =
                login(name.substring(colon + 1), info.password())
                        .thenCompose(
                                user ->
                                        isReuse
                                                ? CompletableFuture.completedFuture(client())
                                                : open(user, vhost, details));
        await(
                opened,
                client -> identify(request, info, client),
                failure -> refuse(request, failure));
    }

    private ClientDetails detailsOf(WireFormatInfo offer, ConnectionInfo info) {
        Map<String, Object> options = offer.options();
        FieldTable properties =
                FieldTable.EMPTY
                        .with("product", options.getOrDefault("ProviderName", "").toString())
                        .with("version", options.getOrDefault("ProviderVersion", "").toString());
        return new ClientDetails(
                "OpenWire " + Math.min(offer.version(), MAX_VERSION),
                isGenerated(info.clientId()) ? "" : String.valueOf(info.clientId()),
                (int) (inactivityMs / 1000),
                properties);
    }

    /// A client that is given no id generates a unique one, which is not worth a replicated lock.
    private static boolean isGenerated(@Nullable String clientId) {
        return clientId == null
                || clientId.isEmpty()
                || clientId.matches("ID:.*-\\d{13}-\\d+:\\d+");
    }

    private void identify(OpenWireRequest request, ConnectionInfo info, BrokerClient client) {
        JmsClient jms = new JmsClient(client, info.connectionId());
        String clientId =
                info.clientId() == null || info.clientId().isEmpty()
                        ? info.connectionId()
                        : info.clientId();
        jms.useClientId(clientId);
        CompletableFuture<Void> claimed =
                isGenerated(info.clientId())
                        ? CompletableFuture.completedFuture(null)
                        : jms.claimClientId(clientId);
        await(
                claimed,
                _ -> {
                    router =
                            new OpenWireCommandRouter(
                                    new OpenWireContext(this, responder, jms, advisors));
                    responder.succeed(request);
                },
                failure -> refuse(request, failure));
    }

    private void refuse(OpenWireRequest request, ClientException failure) {
        if (failure.kind() == ClientErrors.Kind.QUEUE_LOCKED) {
            responder.reject(
                    request,
                    "InvalidClientIDException",
                    "The client id is in use by another connection");
        } else {
            responder.reject(request, failure);
        }
        responder.disconnectSoon();
    }

    @Override
    protected void sendHeartbeat() {
        write(responder.frame().keepAlive());
    }

    @Override
    protected void onError(ClientException failure) {
        if (format != null) {
            responder.onFatalError(failure);
        }
    }

    @Override
    protected void onClosing() {
        if (router != null) {
            router.stop();
        }
    }
}
