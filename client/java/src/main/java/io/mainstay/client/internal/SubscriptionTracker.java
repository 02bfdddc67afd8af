package io.mainstay.client.internal;

import io.mainstay.client.Instance;
import io.mainstay.client.Selector;
import io.mainstay.client.ServiceView;
import io.mainstay.client.ServiceView.Freshness;
import io.mainstay.client.Subscription;
import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.Subscribe;
import io.mainstay.registry.v1.SubscriptionRejected;
import io.mainstay.registry.v1.Unsubscribe;
import io.mainstay.registry.v1.Update;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Tracks the subscriptions of this process and applies the node's updates to their views, the
/// local snapshots of each service's instances.
///
/// The node keeps one subscription per service. If all local subscribers of a service use the same
/// selector, the node filters. Otherwise the node sends all instances, and each subscriber filters
/// locally.
final class SubscriptionTracker {
    private static final Logger LOG = LoggerFactory.getLogger(SubscriptionTracker.class);

    /// The node's limit per stream.
    static final int MAX_SERVICES = 1_000;

    /// The node closes the stream on a longer name, which also drops the registrations.
    private static final int MAX_NAME_CHARS = 256;

    static final long RETRY_MS = 5_000;

    private final Loop loop;
    private final Consumer<ClientFrame> sender;
    private final ViewCache cache;
    private final Callbacks callbacks;

    /// Read by any thread; modified only on the event loop.
    private final Map<String, SubscribedService> services = new ConcurrentHashMap<>();

    /// Services unsubscribed on this stream. Updates for them may still be in flight.
    private final Set<String> unsubscribed = new HashSet<>();

    private boolean connected;
    private boolean isRetryScheduled;

    /// Set after a process pause: incoming updates may have been queued for the whole pause.
    private boolean awaitingConfirmation;

    private String clusterId = "";

    SubscriptionTracker(
            Loop loop, Consumer<ClientFrame> sender, ViewCache cache, Callbacks callbacks) {
        this.loop = loop;
        this.sender = sender;
        this.cache = cache;
        this.callbacks = callbacks;
    }

    /// Can be called from any thread.
    Subscription subscribe(String name, Selector selector) {
        if (name.isBlank() || ProtoConverter.service(name).length() > MAX_NAME_CHARS) {
            throw new IllegalArgumentException(
                    "A service name must have 1 to %d characters.".formatted(MAX_NAME_CHARS));
        }
        LocalSubscription subscription =
                new LocalSubscription(this, name.toLowerCase(Locale.ROOT), selector, callbacks);
        loop.execute(() -> add(subscription));
        return subscription;
    }

    private void add(LocalSubscription subscription) {
        if (subscription.isClosed()) {
            return;
        }
        if (services.size() >= MAX_SERVICES && !services.containsKey(subscription.service())) {
            LOG.error(
                    "Cannot subscribe to {}: this client has reached the limit of {} services. Its view stays unknown; close unused subscriptions",
                    subscription.service(),
                    MAX_SERVICES);
            return;
        }
        SubscribedService service =
                services.computeIfAbsent(
                        subscription.service(),
                        name -> {
                            SubscribedService created =
                                    new SubscribedService(name, subscription.selector());
                            cache.load(name, subscription.selector()).ifPresent(created::restore);
                            if (unsubscribed.contains(name)) {
                                created.markSelectorChanged();
                            }
                            return created;
                        });
        service.subscriptions.add(subscription);
        if (service.subscriptions.size() == 1 || service.widen(subscription.selector())) {
            sendSubscribe(service);
        }
        service.offer(subscription);
    }

    void remove(LocalSubscription subscription) {
        loop.execute(
                () -> {
                    SubscribedService service = services.get(subscription.service());
                    if (service != null
                            && service.subscriptions.remove(subscription)
                            && service.subscriptions.isEmpty()) {
                        services.remove(subscription.service());
                        if (!connected) {
                            return;
                        }
                        unsubscribed.add(subscription.service());
                        sender.accept(
                                ClientFrame.newBuilder()
                                        .setUnsubscribe(
                                                Unsubscribe.newBuilder()
                                                        .setService(
                                                                ProtoConverter.service(
                                                                        subscription.service())))
                                        .build());
                    }
                });
    }

    private void sendSubscribe(SubscribedService service) {
        if (!connected) {
            return;
        }
        service.isRejected = false;
        Subscribe.Builder subscribe =
                Subscribe.newBuilder()
                        .setService(ProtoConverter.service(service.name))
                        .setKnownRevision(service.resumableRevision(clusterId));
        if (!service.selector.equals(Selector.ALL)) {
            subscribe.setSelector(ProtoConverter.selector(service.selector));
        }
        sender.accept(ClientFrame.newBuilder().setSubscribe(subscribe).build());
    }

    void onConnected(String cluster) {
        connected = true;
        awaitingConfirmation = false;
        clusterId = cluster;
        unsubscribed.clear();
        for (SubscribedService service : services.values()) {
            service.onNewStream();
            sendSubscribe(service);
        }
    }

    /// Returns the id of the cluster that the known revisions belong to; empty if none.
    String clusterId() {
        return clusterId;
    }

    /// Marks all views as possibly out of date.
    void markStale() {
        for (SubscribedService service : services.values()) {
            if (service.setFreshness(Freshness.STALE)) {
                service.notifySubscribers();
            }
        }
    }

    void onPause() {
        awaitingConfirmation = true;
        markStale();
    }

    void onDisconnected() {
        connected = false;
        markStale();
    }

    /// Called when the node has sent all updates up to now.
    void onViewsConfirmed() {
        awaitingConfirmation = false;
        long now = loop.wallMs();
        for (SubscribedService service : services.values()) {
            if (service.isFromCluster(clusterId) && service.setFreshness(Freshness.LIVE)) {
                service.asOfMs = now;
                service.notifySubscribers();
            }
        }
    }

    /// Marks the service's view as stale, and subscribes again later.
    void onRejected(SubscriptionRejected rejection) {
        SubscribedService service = services.get(rejection.getService().toLowerCase(Locale.ROOT));
        if (service == null) {
            return;
        }
        service.isRejected = true;
        service.invalidateRevision();
        if (service.setFreshness(Freshness.STALE)) {
            service.notifySubscribers();
        }
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            LOG.warn(
                    "Cannot subscribe to {}, retrying in {} ms: {}",
                    service.name,
                    RETRY_MS,
                    rejection.getMessage());
            loop.schedule(RETRY_MS, this::retryRejected);
        }
    }

    private void retryRejected() {
        isRetryScheduled = false;
        services.values().stream()
                .filter(service -> service.isRejected)
                .forEach(this::sendSubscribe);
    }

    /// @return false if the update does not follow the known revision; the stream is then unusable
    boolean onUpdate(Update update) {
        SubscribedService service = services.get(update.getService().toLowerCase(Locale.ROOT));
        if (service == null || service.isRejected) {
            return true;
        }
        switch (service.apply(update, clusterId)) {
            case APPLIED -> {}
            case IGNORED -> {
                return true;
            }
            case REVISION_MISMATCH -> {
                LOG.warn(
                        "Update of {} starts at revision {}, but this client has revision {}; reconnecting",
                        service.name,
                        update.getFromRevision(),
                        service.revision);
                service.invalidateRevision();
                return false;
            }
        }
        service.asOfMs = loop.wallMs();
        service.setFreshness(awaitingConfirmation ? Freshness.STALE : Freshness.LIVE);
        service.notifySubscribers();
        cache.save(service.name, service.selector, service.snapshot());
        return true;
    }

    /// Returns the views of all subscribed services. Can be called from any thread.
    List<ServiceView> views() {
        return services.values().stream().map(SubscribedService::view).toList();
    }

    /// The result of applying an update.
    private enum ApplyResult {
        APPLIED,
        /// The update is for another selector or older than the view, so it does not show the
        /// current state.
        IGNORED,
        REVISION_MISMATCH
    }

    /// The state of one service, as received from the node.
    static final class SubscribedService {
        private final String name;
        private final List<LocalSubscription> subscriptions = new java.util.ArrayList<>();
        private Selector selector;
        private final Map<String, io.mainstay.registry.v1.Instance> wireInstances =
                new java.util.TreeMap<>();
        private final Map<String, Instance> instances = new HashMap<>();
        private String cluster = "";

        /// Whether the selector changed on this stream. A full update may still be for the old
        /// selector, so its revision is never used to resume.
        private boolean selectorChanged;

        /// The selector that filtered the current instances, if a wider one has been requested
        /// since; otherwise `null`.
        private @Nullable Selector narrowerSelector;

        /// Whether the node has rejected the last Subscribe.
        private boolean isRejected;

        private long revision;
        private Freshness freshness = Freshness.UNKNOWN;
        private long asOfMs;
        private boolean instancesChanged = true;
        private volatile ServiceView view;

        SubscribedService(String name, Selector selector) {
            this.name = name;
            this.selector = selector;
            view = new ServiceView(name, 0, List.of(), Freshness.UNKNOWN, 0);
        }

        /// @return whether the subscription on the node must be widened
        boolean widen(Selector other) {
            if (selector.equals(other) || selector.equals(Selector.ALL)) {
                return false;
            }
            narrowerSelector = narrowerSelector == null ? selector : narrowerSelector;
            selector = Selector.ALL;
            markSelectorChanged();
            return true;
        }

        void markSelectorChanged() {
            cluster = "";
            selectorChanged = true;
        }

        void onNewStream() {
            if (selectorChanged) {
                selectorChanged = false;
                cluster = "";
            }
        }

        void restore(ViewCache.Snapshot saved) {
            cluster = saved.clusterId();
            put(saved.update());
            revision = saved.update().getToRevision();
            asOfMs = saved.savedAtMs();
            freshness = Freshness.STALE;
            publish();
        }

        ViewCache.Snapshot snapshot() {
            return new ViewCache.Snapshot(
                    selectorChanged ? "" : cluster,
                    asOfMs,
                    Update.newBuilder()
                            .setService(ProtoConverter.service(name))
                            .setToRevision(revision)
                            .setFull(true)
                            .addAllPut(wireInstances.values())
                            .build());
        }

        long resumableRevision(String currentCluster) {
            return !selectorChanged && cluster.equals(currentCluster) ? revision : 0;
        }

        boolean isFromCluster(String currentCluster) {
            return cluster.equals(currentCluster);
        }

        void invalidateRevision() {
            cluster = "";
        }

        ApplyResult apply(Update update, String currentCluster) {
            boolean sameCluster = cluster.equals(currentCluster);
            if (sameCluster && update.getToRevision() < revision) {
                // The update was in flight when the subscription changed, and the view is already
                // newer.
                return ApplyResult.IGNORED;
            }
            if (update.getFull()) {
                narrowerSelector = null;
                wireInstances.clear();
                instances.clear();
                cluster = currentCluster;
            } else if (!sameCluster || update.getFromRevision() != revision) {
                // A delta for the old selector; the new selector starts with a full update.
                return selectorChanged ? ApplyResult.IGNORED : ApplyResult.REVISION_MISMATCH;
            }
            put(update);
            for (String removedId : update.getRemovedList()) {
                wireInstances.remove(removedId);
                instances.remove(removedId);
            }
            instancesChanged |=
                    update.getFull() || update.getPutCount() + update.getRemovedCount() > 0;
            revision = update.getToRevision();
            return ApplyResult.APPLIED;
        }

        private void put(Update update) {
            for (io.mainstay.registry.v1.Instance one : update.getPutList()) {
                String id = one.getInstanceId();
                try {
                    instances.put(id, ProtoConverter.instance(one));
                    wireInstances.put(id, one);
                } catch (IllegalArgumentException e) {
                    // Skip an invalid instance instead of losing the valid ones too.
                    LOG.warn("Skipping invalid instance {}/{}: {}", name, id, e.getMessage());
                    instances.remove(id);
                    wireInstances.remove(id);
                }
            }
        }

        boolean setFreshness(Freshness now) {
            if (freshness == now || freshness == Freshness.UNKNOWN && now == Freshness.STALE) {
                return false;
            }
            freshness = now;
            return true;
        }

        private void publish() {
            List<Instance> list =
                    instancesChanged || view.instances().size() != wireInstances.size()
                            ? wireInstances.keySet().stream()
                                    .map(id -> java.util.Objects.requireNonNull(instances.get(id)))
                                    .toList()
                            : view.instances();
            instancesChanged = false;
            view = new ServiceView(name, revision, list, freshness, asOfMs);
        }

        void notifySubscribers() {
            publish();
            subscriptions.forEach(this::offer);
        }

        /// Skips a subscriber whose selector needs instances that have not been received yet.
        void offer(LocalSubscription subscription) {
            if (narrowerSelector == null || narrowerSelector.equals(subscription.selector())) {
                subscription.offer(view);
            }
        }

        ServiceView view() {
            return view;
        }
    }
}
