package io.mainstay.messaging.mqtt;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.fanout.FanoutListener;
import io.mainstay.messaging.fanout.FanoutSubscriber;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.rules.MqttTopics;
import io.mainstay.messaging.mqtt.state.MqttMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// The subscriptions of a connected session. Confined to the event loop.
///
/// QoS 0 is served by the node's fan-out, QoS 1 and 2 by the session's queue, and a shared subscription by its own queue. A change is stored in the session first, and then made in the topology. The next connection completes one that was interrupted.
final class MqttSubscriptions implements FanoutListener {
    private static final Logger LOG = LoggerFactory.getLogger(MqttSubscriptions.class);
    private static final int MAX_SUBSCRIPTIONS = 4_096;
    private static final int MAX_SHARED = 64;

    private final MqttSession session;
    private final Map<String, StoredSubscription> byFilter = new HashMap<>(2);

    /// The subscriptions with wildcards or a `*` that are not shared.
    private final List<StoredSubscription> wildcards = new ArrayList<>(0);

    private final Map<String, SubscriptionQueue> sharedQueues = new HashMap<>(2);
    private @Nullable SubscriptionQueue sessionQueue;
    private @Nullable FanoutSubscriber fanout;

    MqttSubscriptions(MqttSession session) {
        this.session = session;
    }

    CompletableFuture<Void> restore(MqttMachine.SessionContents contents) {
        List<CompletableFuture<?>> steps = new ArrayList<>();
        List<StoredSubscription> queued = new ArrayList<>();
        for (StoredSubscription subscription : contents.subscriptions()) {
            try {
                checkReadable(subscription.filter());
                if (subscription.usesQueue()) {
                    checkQueue(
                            subscription.isShared()
                                    ? MqttTopics.sharedQueue(
                                            subscription.filter(), subscription.id())
                                    : sessionQueueName());
                }
            } catch (ClientException denied) {
                LOG.info(
                        "Removing a subscription of a resumed MQTT session: user '{}' may no longer read it",
                        session.client.user().name());
                steps.add(session.request(new SessionChange.Unsubscribe(subscription.filter())));
                continue;
            }
            put(subscription);
            if (subscription.isShared()) {
                steps.add(queueOf(subscription).restore(List.of(subscription), contents.lastId()));
            } else if (subscription.usesQueue()) {
                queued.add(subscription);
            } else {
                steps.add(bind(subscription));
            }
        }
        contents.staged().forEach(staged -> session.sender().restore(staged));
        if (!queued.isEmpty() || sessionQueue().exists()) {
            steps.add(sessionQueue().restore(queued, contents.lastId()));
        }
        return CompletableFuture.allOf(steps.toArray(CompletableFuture[]::new));
    }

    CompletableFuture<Void> subscribe(MqttSession.Subscription request) {
        String filter = request.filter();
        StoredSubscription old = byFilter.get(filter);
        try {
            validate(filter, old == null);
            if (request.qos() > 0 && !MqttTopics.isShared(filter)) {
                checkQueue(sessionQueueName());
            }
        } catch (ClientException refused) {
            return CompletableFuture.failedFuture(refused);
        }
        boolean sendsRetained =
                !MqttTopics.isShared(filter)
                        && switch (request.retainHandling()) {
                            case ALWAYS -> true;
                            case IF_NEW -> old == null;
                            case NEVER -> false;
                        };
        var requested =
                new StoredSubscription(
                        filter,
                        request.qos(),
                        request.noLocal(),
                        request.retainAsPublished(),
                        request.identifier(),
                        0,
                        sendsRetained ? "" : null);
        return session.request(new SessionChange.Subscribe(requested))
                .thenCompose(
                        values ->
                                activate(
                                        requested.with(
                                                values.getFirst(), requested.retainedAfter()),
                                        old));
    }

    private void validate(String filter, boolean isNew) throws ClientException {
        if (!MqttTopics.isValidFilter(filter)) {
            throw new ClientException(
                    Kind.INVALID,
                    "The topic filter is malformed, or longer than %d bytes"
                            .formatted(MqttTopics.MAX_BYTES));
        }
        if (isNew
                && (byFilter.size() >= MAX_SUBSCRIPTIONS
                        || (MqttTopics.isShared(filter) && sharedQueues.size() >= MAX_SHARED))) {
            throw new ClientException(
                    Kind.LIMIT_REACHED,
                    "A session may have %d subscriptions, of which %d may be shared"
                            .formatted(MAX_SUBSCRIPTIONS, MAX_SHARED));
        }
        checkReadable(filter);
    }

    private CompletableFuture<Void> activate(
            StoredSubscription subscription, @Nullable StoredSubscription old) {
        if (old != null && old.id() == subscription.id()) {
            put(subscription);
            return completedFuture(null);
        }
        return bind(subscription)
                .thenCompose(
                        _ -> {
                            try {
                                // A revocation during the bind has not seen this filter.
                                checkReadable(subscription.filter());
                            } catch (ClientException denied) {
                                return CompletableFuture.<Void>failedFuture(denied);
                            }
                            put(subscription);
                            return CompletableFuture.allOf(
                                    subscription.usesQueue()
                                            ? queueOf(subscription).consume()
                                            : completedFuture(null),
                                    old == null ? completedFuture(null) : unbind(old));
                        })
                .exceptionallyCompose(
                        failure -> {
                            ClientException error = ClientException.of(failure);
                            // An upgrade keeps its stored subscription, unless it can never work.
                            boolean isKept =
                                    old != null
                                            && (error.kind() == Kind.UNAVAILABLE
                                                    || error.kind() == Kind.UNKNOWN);
                            CompletableFuture<?> undone =
                                    isKept
                                            ? completedFuture(null)
                                            : remove(subscription)
                                                    .thenCompose(
                                                            _ ->
                                                                    old == null
                                                                            ? completedFuture(null)
                                                                            : unbind(old));
                            return undone.thenCompose(_ -> CompletableFuture.failedFuture(error));
                        });
    }

    CompletableFuture<Boolean> unsubscribe(String filter) {
        StoredSubscription old = byFilter.get(filter);
        return old == null ? completedFuture(false) : remove(old).thenApply(_ -> true);
    }

    private CompletableFuture<?> remove(StoredSubscription subscription) {
        String filter = subscription.filter();
        session.sender().cancelReplay(filter);
        if (sharedQueues.remove(filter) instanceof SubscriptionQueue shared) {
            shared.close();
        }
        return session.request(new SessionChange.Unsubscribe(filter))
                .thenCompose(
                        _ -> {
                            wildcards.remove(byFilter.remove(filter));
                            return unbind(subscription);
                        });
    }

    private void put(StoredSubscription subscription) {
        if (byFilter.put(subscription.filter(), subscription) instanceof StoredSubscription old) {
            wildcards.remove(old);
        }
        if (!subscription.isShared()
                && (MqttTopics.hasWildcard(subscription.filter())
                        || subscription.filter().contains("*"))) {
            wildcards.add(subscription);
        }
        if (subscription.retainedAfter() != null) {
            session.sender().startReplay(subscription);
        }
    }

    private CompletableFuture<?> bind(StoredSubscription subscription) {
        if (session.isClosing()) {
            return CompletableFuture.failedFuture(MqttSession.lostError());
        }
        if (subscription.usesQueue()) {
            return queueOf(subscription).bind(subscription);
        }
        if (fanout == null) {
            fanout =
                    session.service.fanout.subscriber(
                            session.vhost.name(), session.client.eventLoop(), this);
        }
        CompletableFuture<Void> bound = new CompletableFuture<>();
        fanout.bind(
                MqttTopics.bindingKey(subscription.filter()),
                outcome -> {
                    switch (outcome) {
                        case Result.Applied(TopologyUpdate _) -> bound.complete(null);
                        case Result.Rejected(var reason, String message) ->
                                bound.completeExceptionally(ClientException.of(reason, message));
                        case Result.Unknown(String message) ->
                                bound.completeExceptionally(
                                        new ClientException(Kind.UNKNOWN, message));
                    }
                });
        return bound;
    }

    /// The binding of a shared subscription is deleted with its queue.
    private CompletableFuture<?> unbind(StoredSubscription old) {
        String key = MqttTopics.bindingKey(old.filter());
        if (old.usesQueue()) {
            return old.isShared() ? completedFuture(null) : sessionQueue().unbind(key, old.id());
        }
        // A `+` and a literal `*` have the same key.
        boolean isStillUsed =
                key.contains("*")
                        && byFilter.values().stream()
                                .anyMatch(
                                        each ->
                                                !each.usesQueue()
                                                        && MqttTopics.bindingKey(each.filter())
                                                                .equals(key));
        if (fanout != null && !isStillUsed) {
            fanout.unbind(key);
        }
        return completedFuture(null);
    }

    private String sessionQueueName() {
        return MqttTopics.sessionQueue(session.clientId, session.id());
    }

    private SubscriptionQueue sessionQueue() {
        if (sessionQueue == null) {
            sessionQueue =
                    new SubscriptionQueue(
                            session, sessionQueueName(), session.id(), this::matchesOf);
        }
        return sessionQueue;
    }

    private SubscriptionQueue queueOf(StoredSubscription subscription) {
        if (!subscription.isShared()) {
            return sessionQueue();
        }
        String plain = MqttTopics.withoutShare(subscription.filter());
        return sharedQueues.computeIfAbsent(
                subscription.filter(),
                filter ->
                        new SubscriptionQueue(
                                session,
                                MqttTopics.sharedQueue(filter, subscription.id()),
                                subscription.id(),
                                message ->
                                        MqttTopics.matches(plain, message.topic())
                                                ? List.of(
                                                        byFilter.getOrDefault(filter, subscription))
                                                : List.of()));
    }

    private List<StoredSubscription> matchesOf(MqttApplicationMessage message) {
        List<StoredSubscription> matches = new ArrayList<>(1);
        if (byFilter.get(message.topic()) instanceof StoredSubscription exact
                && !exact.isShared()
                && !exact.filter().contains("*")) {
            matches.add(exact);
        }
        for (StoredSubscription subscription : wildcards) {
            if (MqttTopics.matches(subscription.filter(), message.topic())) {
                matches.add(subscription);
            }
        }
        if (message.origin() == session.id()) {
            matches.removeIf(StoredSubscription::noLocal);
        }
        return matches;
    }

    @Override
    public void onMessage(StoredMessage stored) {
        if (MqttMessageMapper.fromStored(stored) instanceof MqttApplicationMessage message
                && !isAlsoQueued(message.topic())) {
            List<StoredSubscription> matches = matchesOf(message);
            if (!matches.isEmpty()) {
                session.client.counters().recordFanoutDelivery();
                session.sender().addFromFanout(PendingDelivery.of(message, matches, false));
            }
        }
    }

    /// Whether the session's queue gets the message, and delivers it for all matching subscriptions. Its bindings take a literal `*` for a wildcard, and do not exempt `$` topics.
    private boolean isAlsoQueued(String topic) {
        return sessionQueue != null
                && ((byFilter.get(topic) instanceof StoredSubscription exact && exact.usesQueue())
                        || wildcards.stream()
                                .anyMatch(
                                        each ->
                                                each.usesQueue()
                                                        && MqttTopics.bindingMatches(
                                                                each.filter(), topic)));
    }

    @Override
    public void onBatchEnd() {
        session.transport.flushNow();
    }

    @Override
    public void onFailed(String reason) {
        session.transport.fail(new ClientException(Kind.UNAVAILABLE, reason));
    }

    private void checkReadable(String filter) throws ClientException {
        session.checkTopic(TopologyView.Operation.READ, MqttTopics.bindingKey(filter));
    }

    private void checkQueue(String name) throws ClientException {
        session.client.permissions().checkQueue(TopologyView.Operation.READ, name);
    }

    /// Whether a delivery of an earlier connection, which may have had more permissions, can be repeated.
    boolean isReadable(@Nullable MqttApplicationMessage message) {
        try {
            if (message != null
                    && byFilter.keySet().stream()
                            .noneMatch(
                                    filter ->
                                            MqttTopics.matches(
                                                    MqttTopics.withoutShare(filter),
                                                    message.topic()))) {
                checkReadable(message.topic());
            }
            return true;
        } catch (ClientException denied) {
            return false;
        }
    }

    void updateCredit() {
        if (sessionQueue != null) {
            sessionQueue.updateCredit();
        }
        sharedQueues.forEach((_, queue) -> queue.updateCredit());
    }

    void checkPermissions() throws ClientException {
        for (String filter : byFilter.keySet()) {
            checkReadable(filter);
        }
    }

    /// The consumers end with the connection's client.
    void close() {
        if (fanout != null) {
            fanout.close();
        }
    }
}
