package io.mainstay.client.internal;

import io.mainstay.client.Instance;
import io.mainstay.client.InstanceStatus;
import io.mainstay.client.Selector;
import io.mainstay.registry.v1.Port;
import io.mainstay.registry.v1.Status;

import java.util.Locale;
import java.util.TreeMap;

/// Converts between the client's records and protobuf messages.
final class ProtoConverter {

    private ProtoConverter() {}

    /// Returns the service name as it is sent on the wire.
    static String service(String name) {
        return name.toUpperCase(Locale.ROOT);
    }

    static io.mainstay.registry.v1.Instance instance(Instance instance) {
        io.mainstay.registry.v1.Instance.Builder builder =
                io.mainstay.registry.v1.Instance.newBuilder()
                        .setService(service(instance.service()))
                        .setInstanceId(instance.instanceId())
                        .setHost(instance.host())
                        .setIp(instance.ip())
                        .setZone(instance.zone())
                        .setWeight(instance.weight())
                        .putAllLabels(instance.labels())
                        .putAllMetadata(instance.metadata())
                        .setStatus(status(instance.status()));
        if (instance.port() > 0) {
            builder.setPort(Port.newBuilder().setNumber(instance.port()).setEnabled(true));
        }
        if (instance.securePort() > 0) {
            builder.setSecurePort(
                    Port.newBuilder().setNumber(instance.securePort()).setEnabled(true));
        }
        return builder.build();
    }

    static Instance instance(io.mainstay.registry.v1.Instance message) {
        String ip = message.getIp().isBlank() ? message.getHost() : message.getIp();
        // Clients of other protocols may register an instance without a host.
        String host =
                !message.getHost().isBlank() ? message.getHost() : ip.isBlank() ? "unknown" : ip;
        return new Instance(
                message.getService(),
                message.getInstanceId(),
                host,
                ip,
                portNumber(message.getPort()),
                portNumber(message.getSecurePort()),
                message.getZone(),
                message.hasWeight() ? message.getWeight() : Instance.USUAL_WEIGHT,
                new TreeMap<>(message.getLabelsMap()),
                new TreeMap<>(message.getMetadataMap()),
                status(message.getStatus()),
                message.getRevision());
    }

    static io.mainstay.registry.v1.Selector selector(Selector selector) {
        return io.mainstay.registry.v1.Selector.newBuilder()
                .addAllZones(selector.zones().stream().sorted().toList())
                .putAllLabels(selector.labels())
                .build();
    }

    private static int portNumber(Port port) {
        return port.getEnabled() ? port.getNumber() : 0;
    }

    private static Status status(InstanceStatus status) {
        return switch (status) {
            case UP -> Status.UP;
            case DOWN -> Status.DOWN;
            case STARTING -> Status.STARTING;
            case OUT_OF_SERVICE -> Status.OUT_OF_SERVICE;
            case UNKNOWN -> Status.STATUS_UNKNOWN;
        };
    }

    private static InstanceStatus status(Status status) {
        return switch (status) {
            case UP -> InstanceStatus.UP;
            case DOWN -> InstanceStatus.DOWN;
            case STARTING -> InstanceStatus.STARTING;
            case OUT_OF_SERVICE -> InstanceStatus.OUT_OF_SERVICE;
            case STATUS_UNSPECIFIED, STATUS_UNKNOWN, UNRECOGNIZED -> InstanceStatus.UNKNOWN;
        };
    }
}
