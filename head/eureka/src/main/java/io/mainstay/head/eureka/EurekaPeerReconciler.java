package io.mainstay.head.eureka;

import io.mainstay.head.web.BridgeHttpClient;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceRegistry;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/// Reconciles a Eureka peer's registry with the local one, at startup and after the peer was
/// unreachable. Instances that only the peer has are imported. Local instances that are missing or
/// older on the peer are queued in its outbox.
///
/// A full fetch can be 30 s stale, because a Spring Eureka server caches it, so it never removes a
/// local instance. An instance that has left the peer gets no more heartbeats, and its lease
/// expires. Overrides (statuses set by an operator) do not expire, so each one that differs is
/// fetched again individually.
final class EurekaPeerReconciler {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaPeerReconciler.class);

    /// @param remoteInstances the number of instances on the peer; `imported` of them were new or
    ///     newer than the local ones
    /// @param queued the number of local instances that are missing or older on the peer
    record Result(int remoteInstances, int imported, int queued) {}

    private final ServiceRegistry inbound;
    private final String namespace;
    private final BridgeHttpClient client;
    private final EurekaPeerOutbox outbox;

    EurekaPeerReconciler(
            ServiceRegistry inbound,
            String namespace,
            BridgeHttpClient client,
            EurekaPeerOutbox outbox) {
        this.inbound = inbound;
        this.namespace = namespace;
        this.client = client;
        this.outbox = outbox;
    }

    /// Waits until this node has the whole namespace. What it lacks would be cancelled at the peer.
    void loadNamespace() throws IOException, InterruptedException {
        BlockingQueue<String> failure = new ArrayBlockingQueue<>(1);
        inbound.load(ReadScope.ofNamespace(namespace), result -> failure.add(result.message()));
        String message = failure.take();
        if (!message.isEmpty()) {
            throw new IOException(message);
        }
    }

    Result run() throws IOException, InterruptedException, InvalidEurekaInputException {
        BridgeHttpClient.Response response = client.get("apps/");
        if (response.status() != 200) {
            throw new IOException("HTTP status " + response.status() + " for a full fetch");
        }
        List<InstanceDocument> documents = EurekaPeerCodec.parseApplications(response.body());
        outbox.cancelExpired(key -> inbound.instance(key).isPresent());
        Set<InstanceKey> remoteKeys = new HashSet<>();
        int imported = 0;
        int queued = 0;
        for (InstanceDocument document : documents) {
            try {
                InstanceRegistration remote = toRegistration(document);
                remoteKeys.add(remote.key());
                RegisteredInstance local = inbound.instance(remote.key()).orElse(null);
                if (shouldImport(local, remote)) {
                    imported++;
                    inbound.register(remote, outcome -> {});
                } else if (local != null) {
                    queued += reconcileInstance(local, remote) ? 1 : 0;
                }
            } catch (InvalidEurekaInputException invalid) {
                LOG.info(
                        "Skipping an invalid instance from a Eureka peer: {}",
                        invalid.getMessage());
            }
        }
        return new Result(remoteKeys.size(), imported, queued + enqueueMissing(remoteKeys));
    }

    /// Adopts a registration that the peer reported as newer than the local one.
    void adopt(InstanceDocument document) throws InvalidEurekaInputException {
        InstanceRegistration remote = toRegistration(document);
        RegisteredInstance local = inbound.instance(remote.key()).orElse(null);
        ServiceInstanceStatus override = remote.override();
        if (override != null && local != null && local.override() != override) {
            inbound.override(remote.key(), override, outcome -> {});
        }
        inbound.register(remote, outcome -> {});
    }

    private InstanceRegistration toRegistration(InstanceDocument document)
            throws InvalidEurekaInputException {
        String app = Objects.requireNonNullElse(document.value("app"), "").toUpperCase(Locale.ROOT);
        return EurekaRegistrationMapper.toRegistration(
                document, namespace, EurekaNameValidator.validate(app), true);
    }

    private boolean shouldImport(@Nullable RegisteredInstance local, InstanceRegistration remote) {
        if (local != null) {
            // An instance of another protocol has no timestamp, and was sent with its registration
            // time.
            return remote.ownerStampMs() > new EurekaInstanceFields(local).lastDirtyMs();
        }
        EurekaPeerOutbox.Entry pending = outbox.peek(remote.key());
        // Skip an instance that was cancelled locally while the peer was unreachable, unless it has
        // re-registered there since.
        return pending == null
                || !pending.has(EurekaPeerOutbox.CANCEL)
                || remote.ownerStampMs() > pending.stampMs();
    }

    /// Reconciles an instance that both sides have. Returns whether it was queued for the peer.
    private boolean reconcileInstance(RegisteredInstance local, InstanceRegistration remote)
            throws IOException, InterruptedException, InvalidEurekaInputException {
        boolean locallyOwned = EurekaRegistrationMapper.isLocallyOwned(local);
        if (locallyOwned) {
            outbox.markReplicated(local);
        }
        if (local.override() != remote.override()) {
            reconcileOverride(local, locallyOwned);
        }
        boolean older = locallyOwned && remote.ownerStampMs() < local.ownerStampMs();
        if (older) {
            outbox.add(local.key(), EurekaPeerOutbox.REGISTER, 0);
        }
        return older;
    }

    /// Resolves differing overrides. One that was set locally while the peer was unreachable is
    /// sent to the peer. Otherwise the peer wins for its own instances. For local instances an
    /// override on either side wins, so a drained instance stays drained.
    private void reconcileOverride(RegisteredInstance local, boolean locallyOwned)
            throws IOException, InterruptedException, InvalidEurekaInputException {
        EurekaPeerOutbox.Entry pending = outbox.peek(local.key());
        if (pending != null && pending.has(EurekaPeerOutbox.STATUS)) {
            return;
        }
        String path =
                "apps/%s/%s"
                        .formatted(
                                PercentCoding.encodeSegment(local.key().service()),
                                PercentCoding.encodeSegment(local.key().instanceId()));
        BridgeHttpClient.Response response = client.get(path);
        if (response.status() != 200) {
            return;
        }
        InstanceDocument document = EurekaJsonReader.readInstance(response.body());
        ServiceInstanceStatus remote = EurekaRegistrationMapper.override(document);
        if (remote == local.override()) {
            return;
        }
        if (locallyOwned && local.override() != null) {
            outbox.add(local.key(), EurekaPeerOutbox.STATUS, 0);
        } else if (remote != null) {
            inbound.override(local.key(), remote, outcome -> {});
        } else {
            ServiceInstanceStatus status =
                    EurekaRegistrationMapper.parseStatus(
                            document.value("status"), ServiceInstanceStatus.UNKNOWN);
            inbound.clearOverride(local.key(), status, outcome -> {});
        }
    }

    private int enqueueMissing(Set<InstanceKey> remoteKeys) {
        int missing = 0;
        for (ServiceInstancesView service :
                inbound.view(namespace).withoutNodeRecords().services().values()) {
            for (RegisteredInstance instance : service.instances()) {
                if (EurekaRegistrationMapper.isLocallyOwned(instance)
                        && !remoteKeys.contains(instance.key())) {
                    outbox.add(instance.key(), EurekaPeerOutbox.REGISTER, 0);
                    missing++;
                }
            }
        }
        return missing;
    }
}
