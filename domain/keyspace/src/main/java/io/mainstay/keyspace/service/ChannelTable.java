package io.mainstay.keyspace.service;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.GlobPattern;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.ExecutionAbortedException;
import io.mainstay.keyspace.rules.ReceiverCounter;
import io.mainstay.keyspace.state.AppliedEffects;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// This node's subscribers, by namespace and channel. A subscriber gets every message in log order, or
/// is notified that it has missed some. Thread-safe.
final class ChannelTable {
    private static final int SUBSCRIPTION_BYTES = 320;

    /// Each message is compared with every pattern of its namespace.
    private static final int MAX_PATTERNS = 10_000;

    private static final long MAX_MATCH_STEPS = ReceiverCounter.MAX_MESSAGE_STEPS;

    /// Bounds matching and fan-out for one namespace in one commit, during which the table is locked.
    private static final long MAX_COMMIT_STEPS = ReceiverCounter.MAX_TOTAL_STEPS;

    private static final int STEPS_PER_DELIVERY = 4;

    /// A channel or a pattern. It is comparable, so that colliding hashes stay cheap.
    record Name(String namespace, SubscriptionKind kind, Bytes bytes) implements Comparable<Name> {
        private static final Comparator<Name> ORDER =
                Comparator.comparing(Name::bytes)
                        .thenComparing(Name::kind)
                        .thenComparing(Name::namespace);

        @Override
        public int compareTo(Name other) {
            return ORDER.compare(this, other);
        }
    }

    private record Section(String namespace, SubscriptionKind kind) {}

    private final Map<Section, Map<Bytes, Set<ChannelSubscriber>>> sections = new LinkedHashMap<>();
    private final MemoryPool heap;

    /// For the messages that are queued for the subscribers' event loops.
    final MemoryPool deliveries;

    ChannelTable(MemoryPool heap, MemoryPool deliveries) {
        this.deliveries = deliveries;
        this.heap = heap;
    }

    private Map<Bytes, Set<ChannelSubscriber>> section(String namespace, SubscriptionKind kind) {
        return sections.getOrDefault(new Section(namespace, kind), Map.of());
    }

    synchronized boolean add(ChannelSubscriber subscriber, SubscriptionKind kind, Bytes name) {
        var present = section(subscriber.namespace, kind);
        if (heap.isFull()
                || (kind == SubscriptionKind.PATTERN
                        && present.size() >= MAX_PATTERNS
                        && !present.containsKey(name))) {
            return false;
        }
        heap.add(bytesOf(name));
        return sections.computeIfAbsent(
                        new Section(subscriber.namespace, kind), _ -> new LinkedHashMap<>())
                .computeIfAbsent(name, _ -> new LinkedHashSet<>())
                .add(subscriber);
    }

    synchronized void remove(ChannelSubscriber subscriber, SubscriptionKind kind, Bytes name) {
        heap.release(bytesOf(name));
        var present = section(subscriber.namespace, kind);
        present.computeIfPresent(
                name,
                (_, subscribers) ->
                        subscribers.remove(subscriber) && subscribers.isEmpty()
                                ? null
                                : subscribers);
        if (present.isEmpty()) {
            sections.remove(new Section(subscriber.namespace, kind));
        }
    }

    private static long bytesOf(Bytes name) {
        return (long) SUBSCRIPTION_BYTES + name.array().length;
    }

    synchronized int subscribersOf(Name name) {
        return section(name.namespace, name.kind).getOrDefault(name.bytes, Set.of()).size();
    }

    synchronized List<Name> names() {
        List<Name> names = new ArrayList<>();
        sections.forEach(
                (section, byName) ->
                        byName.keySet()
                                .forEach(
                                        name ->
                                                names.add(
                                                        new Name(
                                                                section.namespace,
                                                                section.kind,
                                                                name))));
        return names;
    }

    private record Match(SubscriptionKind kind, Bytes name, Set<ChannelSubscriber> subscribers) {}

    /// @param onExhausted receives the subscribers of the patterns that the budget did not cover
    private List<Match> matches(
            String namespace,
            Bytes channel,
            boolean isSharded,
            Budget budget,
            Consumer<ChannelSubscriber> onExhausted) {
        List<Match> matches = new ArrayList<>();
        SubscriptionKind kind =
                isSharded ? SubscriptionKind.SHARD_CHANNEL : SubscriptionKind.CHANNEL;
        matches.add(
                new Match(kind, channel, section(namespace, kind).getOrDefault(channel, Set.of())));
        if (isSharded) {
            return matches;
        }
        for (var pattern : section(namespace, SubscriptionKind.PATTERN).entrySet()) {
            try {
                if (budget.isExhausted()) {
                    pattern.getValue().forEach(onExhausted);
                } else if (GlobPattern.matches(
                        pattern.getKey().array(), channel.array(), budget::charge)) {
                    matches.add(
                            new Match(
                                    SubscriptionKind.PATTERN,
                                    pattern.getKey(),
                                    pattern.getValue()));
                }
            } catch (ExecutionAbortedException _) {
                pattern.getValue().forEach(onExhausted);
            }
        }
        return matches;
    }

    private static int receiversIn(List<Match> matches) {
        int count = 0;
        for (Match match : matches) {
            count += match.subscribers.size();
        }
        return count;
    }

    private static void dropUnmatched(ChannelSubscriber subscriber) {
        subscriber.onLost(
                "matching the namespace's patterns against a channel took too many steps");
    }

    synchronized void onApplied(AppliedEffects effects) {
        if (sections.isEmpty()) {
            return;
        }
        if (effects.hasSkippedEntries()) {
            dropSubscribers(_ -> true, "this node has caught up from a snapshot");
        }
        Map<String, Long> steps = new TreeMap<>();
        for (KeyspaceEvent event : effects.events()) {
            if (event instanceof KeyspaceEvent.Message message
                    && steps.getOrDefault(message.namespace(), 0L) <= MAX_COMMIT_STEPS) {
                long used = steps.merge(message.namespace(), deliver(message), Long::sum);
                if (used > MAX_COMMIT_STEPS) {
                    dropSubscribers(
                            message.namespace()::equals,
                            "delivering the messages that were published at once took too many steps");
                }
            }
        }
        if (!effects.overflowedNamespaces().isEmpty()) {
            dropSubscribers(
                    effects.overflowedNamespaces()::contains,
                    "the messages that were published at once exceed their share of the heap");
        }
    }

    /// Queues a message for its subscribers, and returns the steps that this took.
    private long deliver(KeyspaceEvent.Message message) {
        Budget budget = new Budget(MAX_MATCH_STEPS);
        List<Match> matches =
                matches(
                        message.namespace(),
                        message.channel(),
                        message.isSharded(),
                        budget,
                        ChannelTable::dropUnmatched);
        int receivers = receiversIn(matches);
        for (Match match : matches) {
            var delivery =
                    new ChannelSubscriber.Delivery(match.kind, match.name, message, receivers);
            match.subscribers.forEach(subscriber -> subscriber.offer(delivery));
        }
        return budget.used() + (long) STEPS_PER_DELIVERY * receivers;
    }

    synchronized void dropSubscribers(Predicate<String> namespaces, String reason) {
        sections.forEach(
                (section, byName) -> {
                    if (namespaces.test(section.namespace)) {
                        byName.values()
                                .forEach(
                                        subscribers ->
                                                subscribers.forEach(each -> each.onLost(reason)));
                    }
                });
    }
}
