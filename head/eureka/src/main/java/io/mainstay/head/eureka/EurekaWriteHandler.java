package io.mainstay.head.eureka;

import io.mainstay.common.Result;
import io.mainstay.head.web.HttpResponses;
import io.mainstay.head.web.SocketAddresses;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RenewOutcome;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Handles Eureka writes: registrations, renewals, cancellations, status overrides and metadata
/// updates. A successful change is durable before the response is sent.
final class EurekaWriteHandler {

    private final EurekaPeerBridge peers;
    private final ServiceRegistry registry;

    EurekaWriteHandler(EurekaPeerBridge peers) {
        this.peers = peers;
        this.registry = peers.outbound();
    }

    /// Selects the registry to write to. Single requests from a peer, like its batches, are not
    /// replicated back to peers.
    private ServiceRegistry registryFor(HttpServerRequest request, String namespace) {
        return isReplication(request, namespace) ? peers.inbound() : registry;
    }

    /// Returns whether a peer sent the request. Replication applies only to the `default`
    /// namespace.
    private static boolean isReplication(HttpServerRequest request, String namespace) {
        return "true".equalsIgnoreCase(request.headers().get(EurekaPeerBridge.REPLICATION_HEADER))
                && namespace.equals(InstanceKey.DEFAULT_NAMESPACE);
    }

    /// The origin is unknown for replication requests, because the instance does not run at the
    /// peer's address.
    private static ClientOrigin origin(HttpServerRequest request, String namespace) {
        return isReplication(request, namespace)
                ? ClientOrigin.UNKNOWN
                : ClientOrigin.of(
                        SocketAddresses.ip(request.remoteAddress()),
                        SocketAddresses.ip(request.localAddress()));
    }

    /// `POST apps/{app}`. Clients accept only 204 as success.
    void register(HttpServerRequest request, String namespace, String app, byte[] body)
            throws InvalidEurekaInputException {
        InstanceDocument document =
                isXml(request.headers().get(HttpHeaders.CONTENT_TYPE), body)
                        ? EurekaXmlReader.readInstance(body)
                        : EurekaJsonReader.readInstance(body);
        InstanceRegistration registration =
                EurekaRegistrationMapper.toRegistration(
                        document, namespace, app, isReplication(request, namespace));
        ServiceRegistry target = registryFor(request, namespace);
        boolean keepsStatus = !isReplication(request, namespace);
        ClientOrigin origin = origin(request, namespace);
        Consumer<Result<Long>> done = respondOnLoop(request, 204);
        // If the instance cannot be loaded, the registration fails too, or is provisional.
        registry.load(
                ReadScope.of(registration.key()),
                _ ->
                        target.register(
                                keepsStatus
                                        ? EurekaRegistrationMapper.keepExistingStatus(
                                                registration,
                                                registry.instance(registration.key()).orElse(null))
                                        : registration,
                                origin,
                                done));
    }

    /// `PUT apps/{app}/{id}`: renews a lease. A 404 makes the client re-register immediately. A
    /// peer whose registration is older than the local one gets 409 with the local registration.
    void renew(HttpServerRequest request, InstanceKey key) throws InvalidEurekaInputException {
        long dirtyTimestamp =
                parseTimestamp(
                        PercentCoding.firstQueryValue(request.query(), "lastDirtyTimestamp"));
        Optional<RegisteredInstance> newer =
                isReplication(request, key.namespace())
                        ? findNewer(key, dirtyTimestamp)
                        : Optional.empty();
        int status =
                renew(
                        registryFor(request, key.namespace()),
                        key,
                        dirtyTimestamp,
                        origin(request, key.namespace()));
        if (status == 200 && newer.isPresent()) {
            EurekaFormat format = EurekaFormat.negotiate(request.headers());
            request.response().setStatusCode(409);
            EurekaResponses.sendDocument(
                    request,
                    format,
                    EurekaChunkEncoder.encode(
                            format, newer.get(), EurekaResponses.acceptsGzip(request)));
        } else {
            HttpResponses.empty(request, status);
        }
    }

    /// Returns the local registration if it is newer than the timestamp in a peer's heartbeat.
    Optional<RegisteredInstance> findNewer(InstanceKey key, long dirtyTimestamp) {
        return registry.instance(key)
                .filter(local -> dirtyTimestamp > 0 && local.ownerStampMs() > dirtyTimestamp);
    }

    /// Renews a lease and returns the HTTP status. As on Netflix's server, an instance with status
    /// UNKNOWN (its override was removed without a new status) gets 404 and must re-register.
    int renew(ServiceRegistry registry, InstanceKey key, long dirtyTimestamp, ClientOrigin origin) {
        if (registry.renew(key, dirtyTimestamp, origin) != RenewOutcome.RENEWED) {
            return 404;
        }
        Optional<RegisteredInstance> instance = registry.instance(key);
        return instance.isPresent() && instance.get().status() == ServiceInstanceStatus.UNKNOWN
                ? 404
                : 200;
    }

    /// `DELETE apps/{app}/{id}`
    void cancel(HttpServerRequest request, InstanceKey key) {
        registryFor(request, key.namespace()).cancel(key, respondOnLoop(request, 200));
    }

    /// `PUT apps/{app}/{id}/status?value=`. Like Netflix's server, responds with 500 if the
    /// instance exists but the status is invalid.
    void override(HttpServerRequest request, InstanceKey key) throws InvalidEurekaInputException {
        String value = PercentCoding.firstQueryValue(request.query(), "value");
        ServiceInstanceStatus status = parseStatus(value);
        if (status == null) {
            HttpResponses.empty(request, registry.instance(key).isPresent() ? 500 : 404);
        } else if (status == ServiceInstanceStatus.OUT_OF_SERVICE
                && registry.instance(key)
                        .filter(
                                instance ->
                                        instance.status() == status && instance.override() == null)
                        .isPresent()) {
            // Netflix's server stores no override for the status that the owner has declared.
            HttpResponses.empty(request, 200);
        } else {
            registryFor(request, key.namespace())
                    .override(key, status, respondOnLoop(request, 200));
        }
    }

    /// `DELETE apps/{app}/{id}/status[?value=]`. Without a value the status becomes UNKNOWN, and
    /// the client's next renewal gets 404.
    void clearOverride(HttpServerRequest request, InstanceKey key)
            throws InvalidEurekaInputException {
        String value = PercentCoding.firstQueryValue(request.query(), "value");
        ServiceInstanceStatus status =
                value == null ? ServiceInstanceStatus.UNKNOWN : parseStatus(value);
        if (status == null) {
            HttpResponses.empty(request, registry.instance(key).isPresent() ? 500 : 404);
        } else {
            registryFor(request, key.namespace())
                    .clearOverride(key, status, respondOnLoop(request, 200));
        }
    }

    /// `PUT apps/{app}/{id}/metadata?key=value&…`
    void putMetadata(HttpServerRequest request, InstanceKey key)
            throws InvalidEurekaInputException {
        TreeMap<String, String> entries = PercentCoding.queryParameters(request.query());
        if (entries.isEmpty()) {
            HttpResponses.empty(request, registry.instance(key).isPresent() ? 200 : 404);
        } else {
            registryFor(request, key.namespace())
                    .putMetadata(key, entries, respondOnLoop(request, 200));
        }
    }

    static long parseTimestamp(@Nullable String text) {
        if (text == null) {
            return 0;
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            // Clients send "null" if they have no timestamp.
            return 0;
        }
    }

    static @Nullable ServiceInstanceStatus parseStatus(@Nullable String name) {
        for (ServiceInstanceStatus status : ServiceInstanceStatus.values()) {
            if (status.name().equals(name)) {
                return status;
            }
        }
        return null;
    }

    /// Outcomes arrive on the registry's threads, but responses must be written on the connection's
    /// event loop.
    private static Consumer<Result<Long>> respondOnLoop(
            HttpServerRequest request, int successStatus) {
        Context loop = Vertx.currentContext();
        return outcome ->
                loop.runOnContext(
                        ignored -> EurekaResponses.sendOutcome(request, outcome, successStatus));
    }

    private static boolean isXml(@Nullable String contentType, byte[] body) {
        if (contentType != null) {
            String type = contentType.toLowerCase(Locale.ROOT);
            if (type.contains("json") || type.contains("xml")) {
                return type.contains("xml");
            }
        }
        for (byte b : body) {
            if (!Character.isWhitespace(b)) {
                return b == '<';
            }
        }
        return false;
    }
}
