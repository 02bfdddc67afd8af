package io.mainstay.head.eureka;

import io.mainstay.head.web.BridgeHttpClient;
import io.mainstay.head.web.BridgeUrl;
import io.mainstay.platform.Platform;
import io.mainstay.registry.api.ConsulInstance;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Replicates to one Eureka peer. Reconciles the two registries whenever the peer becomes
/// reachable, then sends the outbox in batches.
///
/// All work happens in [#tick()], on one thread. A failed peer is retried with exponential backoff
/// from 1 s to 5 s. The cap is low because the peer misses local registrations until the retry, and
/// one request every 5 s is cheap.
final class EurekaPeerReplicator {
    private static final Logger LOG = LoggerFactory.getLogger(EurekaPeerReplicator.class);

    /// Each instance yields at most two items, and a Eureka server sends 250 items per batch.
    private static final int MAX_BATCH_INSTANCES = 125;

    private static final long INITIAL_BACKOFF_MS = 1_000;
    private static final long MAX_BACKOFF_MS = 5_000;
    private static final int EXPIRY_CHECK_TICKS = 10;

    private final BridgeUrl url;
    private final Platform platform;
    private final ServiceRegistry inbound;
    private final BridgeHttpClient client;
    private final EurekaPeerOutbox outbox;
    private final EurekaPeerReconciler reconciler;
    private volatile boolean inSync;
    private int failures;
    private long nextRetryNanos;
    private int ticks;

    EurekaPeerReplicator(
            BridgeUrl url,
            Platform platform,
            ServiceRegistry inbound,
            String namespace,
            BridgeHttpClient client,
            EurekaPeerOutbox outbox) {
        this.url = url;
        this.platform = platform;
        this.inbound = inbound;
        this.client = client;
        this.outbox = outbox;
        this.reconciler = new EurekaPeerReconciler(inbound, namespace, client, outbox);
        this.nextRetryNanos = platform.clock().nanoTime();
    }

    /// Returns whether the registries were reconciled and nothing has failed since.
    boolean isInSync() {
        return inSync;
    }

    void tick() {
        if (!inSync && platform.clock().nanoTime() - nextRetryNanos < 0) {
            return;
        }
        try {
            reconciler.loadNamespace();
            if (!inSync) {
                EurekaPeerReconciler.Result result = reconciler.run();
                LOG.info(
                        "Synchronized with Eureka peer {}: it has {} instances, {} imported; {} local instances queued for it",
                        url,
                        result.remoteInstances(),
                        result.imported(),
                        result.queued());
                inSync = true;
                failures = 0;
            }
            if (ticks++ % EXPIRY_CHECK_TICKS == 0) {
                outbox.cancelExpired(key -> inbound.instance(key).isPresent());
            }
            send();
        } catch (IOException | InvalidEurekaInputException failure) {
            onFailure(failure);
        } catch (InterruptedException closed) {
            LOG.debug("Replication to Eureka peer {} stopped", url);
        }
    }

    private void onFailure(Exception failure) {
        if (failures == 0) {
            LOG.warn("Cannot replicate to Eureka peer {}, retrying: {}", url, failure.getMessage());
        }
        inSync = false;
        long delayMs = Math.min(MAX_BACKOFF_MS, INITIAL_BACKOFF_MS << Math.min(failures, 10));
        delayMs += platform.random().nextLong(delayMs / 4);
        failures++;
        nextRetryNanos = platform.clock().nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs);
    }

    private void send() throws IOException, InterruptedException, InvalidEurekaInputException {
        List<InstanceKey> keys = outbox.keys();
        for (int from = 0; from < keys.size(); from += MAX_BATCH_INSTANCES) {
            int to = Math.min(keys.size(), from + MAX_BATCH_INSTANCES);
            List<OutboundReplicationItem> items = new ArrayList<>();
            for (InstanceKey key : keys.subList(from, to)) {
                EurekaPeerOutbox.Entry entry = outbox.take(key);
                if (entry != null) {
                    items.addAll(
                            OutboundReplicationItem.of(
                                    key, inbound.instance(key).orElse(null), entry));
                }
            }
            if (!items.isEmpty()) {
                send(items);
            }
        }
    }

    private void send(List<OutboundReplicationItem> items)
            throws IOException, InterruptedException, InvalidEurekaInputException {
        boolean responded = false;
        try {
            BridgeHttpClient.Response response =
                    client.post("peerreplication/batch/", EurekaPeerCodec.encodeBatch(items));
            if (response.status() != 200) {
                throw new IOException("HTTP status " + response.status() + " for a batch");
            }
            List<EurekaPeerCodec.ItemResult> results =
                    EurekaPeerCodec.parseResults(response.body());
            if (results.size() != items.size()) {
                throw new IOException(
                        "received %d results for a batch of %d items"
                                .formatted(results.size(), items.size()));
            }
            responded = true;
            for (int i = 0; i < items.size(); i++) {
                onItemResult(items.get(i), results.get(i));
            }
        } finally {
            if (!responded) {
                items.forEach(item -> outbox.requeue(item.key(), item.entry()));
            }
        }
    }

    private void onItemResult(OutboundReplicationItem item, EurekaPeerCodec.ItemResult response) {
        RegisteredInstance instance = item.instance();
        if (instance == null) {
            if (response.status() < 300 || response.status() == 404) {
                outbox.unmarkReplicated(item.key());
            }
        } else if (response.status() < 300) {
            if (EurekaRegistrationMapper.isLocallyOwned(instance)
                    && !ConsulInstance.isNodesService(instance.key().service())) {
                outbox.markReplicated(instance);
            }
        } else if (response.status() == 404) {
            if (!item.entry().has(EurekaPeerOutbox.REGISTER)) {
                outbox.add(item.key(), EurekaPeerOutbox.REGISTER, 0);
            }
        } else if (response.entity() != null) {
            try {
                reconciler.adopt(response.entity());
            } catch (InvalidEurekaInputException invalid) {
                LOG.info(
                        "Eureka peer {} sent an invalid registration for {}: {}",
                        url,
                        item.key(),
                        invalid.getMessage());
            }
        } else if (response.status() == 503) {
            outbox.requeue(item.key(), item.entry());
        } else {
            LOG.info(
                    "Eureka peer {} returned status {} for {} of {}",
                    url,
                    response.status(),
                    item.action(),
                    item.key());
        }
    }
}
