package io.mainstay.head.eureka;

import io.mainstay.common.Result;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceRegistry;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Handles one `POST peerreplication/batch/` from an existing Eureka server. The response has one
/// status per item, in order.
///
/// Items are applied sequentially, because a batch may register and cancel the same instance. An
/// invalid item gets its own 400 and does not affect the others. Runs on the connection's event
/// loop.
final class EurekaReplicationHandler {

    /// The result of one item. `conflict` is the encoded local registration if it is newer than the
    /// peer's heartbeat, and otherwise empty.
    private record ItemResult(int status, byte[] conflict) {}

    private static final byte[] NO_ENTITY = new byte[0];

    private final ServiceRegistry registry;
    private final EurekaWriteHandler writes;
    private final String namespace;
    private final HttpServerRequest request;
    private final List<InboundReplicationItem> items;
    private final Context loop;
    private final ItemResult[] results;

    private EurekaReplicationHandler(
            ServiceRegistry registry,
            EurekaWriteHandler writes,
            String namespace,
            HttpServerRequest request,
            List<InboundReplicationItem> items) {
        this.registry = registry;
        this.writes = writes;
        this.namespace = namespace;
        this.request = request;
        this.items = items;
        this.loop = Vertx.currentContext();
        this.results = new ItemResult[items.size()];
    }

    static void run(
            ServiceRegistry registry,
            EurekaWriteHandler writes,
            String namespace,
            HttpServerRequest request,
            byte[] body)
            throws InvalidEurekaInputException {
        new EurekaReplicationHandler(
                        registry, writes, namespace, request, EurekaJsonReader.readBatch(body))
                .applyFrom(0);
    }

    /// Applies the items from index `first`. Heartbeats complete immediately; after a change,
    /// processing resumes on this event loop when the outcome arrives.
    private void applyFrom(int first) {
        for (int i = first; i < results.length; i++) {
            int index = i;
            try {
                ItemResult result = applyItem(items.get(i), index);
                if (result == null) {
                    return;
                }
                results[i] = result;
            } catch (InvalidEurekaInputException invalid) {
                results[i] = new ItemResult(400, NO_ENTITY);
            }
        }
        respond();
    }

    /// Returns `null` if the item completes asynchronously.
    private @Nullable ItemResult applyItem(InboundReplicationItem item, int index)
            throws InvalidEurekaInputException {
        String app = EurekaNameValidator.validate(item.field("appName")).toUpperCase(Locale.ROOT);
        InstanceKey key =
                new InstanceKey(namespace, app, EurekaNameValidator.validate(item.field("id")));
        switch (item.field("action")) {
            case "Heartbeat" -> {
                return applyHeartbeat(key, item);
            }
            case "Register" -> {
                InstanceDocument document = item.instance();
                if (document == null) {
                    throw new InvalidEurekaInputException("Register without instanceInfo");
                }
                registry.register(
                        EurekaRegistrationMapper.toRegistration(document, namespace, app, true),
                        outcome -> onOutcome(index, outcome));
            }
            case "Cancel" -> registry.cancel(key, outcome -> onOutcome(index, outcome));
            case "StatusUpdate" -> {
                ServiceInstanceStatus status = EurekaWriteHandler.parseStatus(item.field("status"));
                if (status == null) {
                    return new ItemResult(500, NO_ENTITY);
                }
                registry.override(key, status, outcome -> onOutcome(index, outcome));
            }
            case "DeleteStatusOverride" -> {
                ServiceInstanceStatus status = EurekaWriteHandler.parseStatus(item.field("status"));
                registry.clearOverride(
                        key,
                        status == null ? ServiceInstanceStatus.UNKNOWN : status,
                        outcome -> onOutcome(index, outcome));
            }
            default -> throw new InvalidEurekaInputException("Unknown action");
        }
        return null;
    }

    /// On 404 the peer sends the registration. On 409 the local registration is newer, and the peer
    /// adopts it.
    private ItemResult applyHeartbeat(InstanceKey key, InboundReplicationItem item) {
        long dirtyTimestamp = EurekaWriteHandler.parseTimestamp(item.field("lastDirtyTimestamp"));
        Optional<RegisteredInstance> newer = writes.findNewer(key, dirtyTimestamp);
        int status = writes.renew(registry, key, dirtyTimestamp, ClientOrigin.UNKNOWN);
        if (status == 404) {
            adoptOverride(key, dirtyTimestamp, item);
        }
        if (status != 200 || newer.isEmpty()) {
            return new ItemResult(status, NO_ENTITY);
        }

        Buffer entity =
                Buffer.buffer(EurekaFormat.JSON.encode(newer.get()))
                        .appendBytes(EurekaFormat.JSON.tail(Kind.ADDED));
        return new ItemResult(409, entity.getBytes());
    }

    /// The peer's registration is newer and will follow. Its override replaces the local one
    /// immediately, as on Netflix's server.
    private void adoptOverride(InstanceKey key, long dirtyTimestamp, InboundReplicationItem item) {
        ServiceInstanceStatus remote =
                EurekaWriteHandler.parseStatus(item.field("overriddenStatus"));
        Optional<RegisteredInstance> local = registry.instance(key);
        if (remote != null
                && remote != ServiceInstanceStatus.UNKNOWN
                && local.isPresent()
                && local.get().ownerStampMs() < dirtyTimestamp
                && local.get().override() != remote) {
            registry.override(key, remote, outcome -> {});
        }
    }

    private void onOutcome(int index, Result<Long> outcome) {
        loop.runOnContext(
                ignored -> {
                    results[index] =
                            new ItemResult(EurekaResponses.status(outcome, 200), NO_ENTITY);
                    applyFrom(index + 1);
                });
    }

    private void respond() {
        Buffer json = Buffer.buffer("{\"responseList\":[");
        for (int i = 0; i < results.length; i++) {
            json.appendString(i == 0 ? "{\"statusCode\":" : ",{\"statusCode\":");
            json.appendString(Integer.toString(results[i].status));
            if (results[i].conflict.length > 0) {
                json.appendString(",\"responseEntity\":").appendBytes(results[i].conflict);
            }
            json.appendString("}");
        }
        json.appendString("]}");
        var response = request.response();
        if (!response.ended()) {
            response.putHeader(HttpHeaders.CONTENT_TYPE, EurekaFormat.JSON.contentType).end(json);
        }
    }
}
