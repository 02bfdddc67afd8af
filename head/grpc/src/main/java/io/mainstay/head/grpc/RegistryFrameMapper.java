package io.mainstay.head.grpc;

import io.mainstay.common.Result.Applied;
import io.mainstay.common.Result.Rejected;
import io.mainstay.common.Result.Unknown;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.RegisteredInstance.Endpoint;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.balance.ClientLoad;
import io.mainstay.registry.push.ServiceDelta;
import io.mainstay.registry.session.RegistrySession;
import io.mainstay.registry.v1.Beat;
import io.mainstay.registry.v1.Instance;
import io.mainstay.registry.v1.Lost;
import io.mainstay.registry.v1.Port;
import io.mainstay.registry.v1.Redirect;
import io.mainstay.registry.v1.Result;
import io.mainstay.registry.v1.ServerFrame;
import io.mainstay.registry.v1.Services;
import io.mainstay.registry.v1.Status;
import io.mainstay.registry.v1.SubscriptionRejected;
import io.mainstay.registry.v1.Update;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts between the protocol's protobuf messages and the registry's records.
final class RegistryFrameMapper {

    /// The response to a heartbeat that requests one.
    static final byte[] HEARTBEAT =
            ServerFrame.newBuilder().setBeat(Beat.getDefaultInstance()).build().toByteArray();

    private static final int DEFAULT_WEIGHT = 100;

    private RegistryFrameMapper() {}

    /// Converts a requested instance to a registration, with the session's client as its holder and
    /// the session's lease terms.
    static InstanceRegistration registration(
            RegistrySession session, Instance requested, long changedAtMs) {
        SortedMap<String, String> noAttributes = Collections.emptySortedMap();
        String host = requested.getHost();
        return new InstanceRegistration(
                key(session, requested.getService(), requested.getInstanceId()),
                session.clientId(),
                host,
                requested.getIp().isEmpty() ? host : requested.getIp(),
                endpoint(requested.getPort()),
                endpoint(requested.getSecurePort()),
                requested.getService().toLowerCase(Locale.ROOT),
                requested.getService().toLowerCase(Locale.ROOT),
                requested.getZone(),
                requested.hasWeight() ? requested.getWeight() : DEFAULT_WEIGHT,
                new TreeMap<>(requested.getLabelsMap()),
                new TreeMap<>(requested.getMetadataMap()),
                noAttributes,
                status(requested.getStatus()),
                null,
                session.terms().lease(),
                changedAtMs);
    }

    static InstanceKey key(RegistrySession session, String service, String instanceId) {
        return new InstanceKey(session.namespace(), service.toUpperCase(Locale.ROOT), instanceId);
    }

    private static Endpoint endpoint(Port port) {
        return new Endpoint(port.getNumber(), port.getEnabled());
    }

    private static ServiceInstanceStatus status(Status status) {
        return switch (status) {
            case UP, STATUS_UNSPECIFIED -> ServiceInstanceStatus.UP;
            case DOWN -> ServiceInstanceStatus.DOWN;
            case STARTING -> ServiceInstanceStatus.STARTING;
            case OUT_OF_SERVICE -> ServiceInstanceStatus.OUT_OF_SERVICE;
            case STATUS_UNKNOWN, UNRECOGNIZED -> ServiceInstanceStatus.UNKNOWN;
        };
    }

    private static Status status(ServiceInstanceStatus status) {
        return switch (status) {
            case UP -> Status.UP;
            case DOWN -> Status.DOWN;
            case STARTING -> Status.STARTING;
            case OUT_OF_SERVICE -> Status.OUT_OF_SERVICE;
            case UNKNOWN -> Status.STATUS_UNKNOWN;
        };
    }

    /// Encodes an update. All subscribers that get this delta share the bytes.
    static byte[] update(ServiceDelta delta) {
        Update.Builder update =
                Update.newBuilder()
                        .setService(delta.service())
                        .setFromRevision(delta.fromRevision())
                        .setToRevision(delta.toRevision())
                        .setFull(delta.full())
                        .addAllRemoved(delta.removed());
        delta.put().forEach(instance -> update.addPut(instance(instance)));
        return ServerFrame.newBuilder().setUpdate(update).build().toByteArray();
    }

    private static Instance instance(io.mainstay.registry.api.RegisteredInstance registered) {
        return Instance.newBuilder()
                .setService(registered.key().service())
                .setInstanceId(registered.key().instanceId())
                .setHost(registered.host())
                .setIp(registered.ip())
                .setPort(port(registered.port()))
                .setSecurePort(port(registered.securePort()))
                .setZone(registered.zone())
                .setWeight(registered.weight())
                .putAllLabels(registered.labels())
                .putAllMetadata(registered.metadata())
                .setStatus(status(registered.status()))
                .setRevision(registered.revision())
                .build();
    }

    private static Port port(Endpoint endpoint) {
        return Port.newBuilder()
                .setNumber(endpoint.number())
                .setEnabled(endpoint.enabled())
                .build();
    }

    static byte[] result(long requestId, io.mainstay.common.Result<Long> outcome) {
        Result.Builder result = Result.newBuilder().setRequestId(requestId);
        switch (outcome) {
            case Applied(Long revision) -> result.setCode(Result.Code.DONE).setRevision(revision);
            case Rejected<Long> rejected ->
                    result.setCode(
                                    switch (rejected.kind()) {
                                        case INVALID -> Result.Code.INVALID;
                                        case NOT_FOUND -> Result.Code.NOT_FOUND;
                                        case LIMIT -> Result.Code.LIMIT;
                                        case CONFLICT, UNAVAILABLE -> Result.Code.UNAVAILABLE;
                                    })
                            .setMessage(rejected.message());
            case Unknown(String message) -> result.setCode(Result.Code.UNKNOWN).setMessage(message);
        }
        return ServerFrame.newBuilder().setResult(result).build().toByteArray();
    }

    static byte[] services(long requestId, Iterable<String> names) {
        return ServerFrame.newBuilder()
                .setServices(Services.newBuilder().setRequestId(requestId).addAllNames(names))
                .build()
                .toByteArray();
    }

    static byte[] subscriptionRejected(String service, String message) {
        return ServerFrame.newBuilder()
                .setSubscriptionRejected(
                        SubscriptionRejected.newBuilder().setService(service).setMessage(message))
                .build()
                .toByteArray();
    }

    static byte[] lost(List<InstanceKey> keys) {
        Lost.Builder lost = Lost.newBuilder();
        keys.forEach(
                key ->
                        lost.addInstances(
                                Lost.Key.newBuilder()
                                        .setService(key.service())
                                        .setInstanceId(key.instanceId())));
        return ServerFrame.newBuilder().setLost(lost).build().toByteArray();
    }

    static byte[] redirect(String ownAddress, List<ClientLoad> targets) {
        Redirect.Builder redirect = Redirect.newBuilder().setAddress(ownAddress);
        for (ClientLoad target : targets) {
            redirect.addTargets(
                    Redirect.Target.newBuilder()
                            .setNodeNumber(target.node())
                            .setAddress(target.address()));
        }
        return ServerFrame.newBuilder().setRedirect(redirect).build().toByteArray();
    }
}
