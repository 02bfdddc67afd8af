package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.BindingView;
import io.mainstay.messaging.api.RoutedMessage;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.topology.rules.BindingRules;
import io.mainstay.messaging.topology.rules.FieldNumbers;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/// Routes for a consistent-hash exchange: each hashed value maps to one destination, and the
/// binding key is the destination's number of buckets.
///
/// Buckets are numbered in the declaration order of the bindings, and are chosen by jump consistent
/// hash (Lamping and Veach, "A Fast, Minimal Memory, Consistent Hash Algorithm", 2014). A new
/// destination takes its share from all others, and no value moves between those. If several
/// bindings have the same destination, the first one applies.
final class ConsistentHashRoutes implements ExchangeRoutes {

    private final PersistentMap<BindingView, Bucket> byBinding;
    private final @Nullable String header;
    private final @Nullable String property;

    // Built lazily by any reader, always with the same content, as in [BindingTargetSet].
    private @Nullable Ring ring;

    private ConsistentHashRoutes(
            PersistentMap<BindingView, Bucket> byBinding,
            @Nullable String header,
            @Nullable String property) {
        this.byBinding = byBinding;
        this.header = header;
        this.property = property;
    }

    /// @param arguments the exchange's arguments
    static ConsistentHashRoutes of(FieldTable arguments) {
        return new ConsistentHashRoutes(
                PersistentMap.empty(),
                arguments.get("hash-header") instanceof String name ? name : null,
                arguments.get("hash-property") instanceof String name ? name : null);
    }

    @Override
    public ConsistentHashRoutes with(BindingView binding, long number, BindingTarget target) {
        Bucket bucket = new Bucket(number, BindingRules.weight(binding.routingKey()), target);
        return new ConsistentHashRoutes(byBinding.with(binding, bucket), header, property);
    }

    @Override
    public ConsistentHashRoutes without(BindingView binding, BindingTarget target) {
        return new ConsistentHashRoutes(byBinding.without(binding), header, property);
    }

    @Override
    public void route(
            String routingKey, Supplier<FieldTable> headers, BindingTargetCollector collector) {
        Ring buckets = ring;
        if (buckets == null) {
            buckets = Ring.of(byBinding.values());
            ring = buckets;
        }
        if (buckets.size() > 0) {
            collector.add(buckets.targetFor(hash(hashInput(routingKey, headers))));
        }
    }

    private String hashInput(String routingKey, Supplier<FieldTable> headers) {
        Object value = routingKey;
        if (header != null) {
            Object found = headers.get().get(header);
            value = found == null ? null : FieldNumbers.comparable(found);
        } else if (property != null) {
            value = headers instanceof RoutedMessage message ? message.property(property) : null;
        }
        return String.valueOf(value);
    }

    /// FNV-1a over the characters, with a final mixing step. It must never change, because it
    /// decides which messages share a destination.
    static long hash(String value) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < value.length(); i++) {
            hash = (hash ^ value.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        return hash ^ (hash >>> 33);
    }

    private record Bucket(long number, int weight, BindingTarget target) {}

    private static final class Ring {
        private final BindingTarget[] targets;

        /// The exclusive end of each target's bucket range.
        private final int[] ends;

        private Ring(List<Bucket> buckets) {
            targets = new BindingTarget[buckets.size()];
            ends = new int[targets.length];
            int end = 0;
            for (int i = 0; i < targets.length; i++) {
                end += buckets.get(i).weight;
                targets[i] = buckets.get(i).target;
                ends[i] = end;
            }
        }

        static Ring of(List<Bucket> buckets) {
            Set<Object> seen = new HashSet<>();
            return new Ring(
                    buckets.stream()
                            .sorted(Comparator.comparingLong(Bucket::number))
                            .filter(bucket -> seen.add(bucket.target.key()))
                            .toList());
        }

        int size() {
            return ends.length == 0 ? 0 : ends[ends.length - 1];
        }

        BindingTarget targetFor(long hash) {
            int found = java.util.Arrays.binarySearch(ends, jump(hash, size()) + 1);
            return targets[found >= 0 ? found : -found - 1];
        }

        private static int jump(long hash, int buckets) {
            long key = hash;
            long bucket = -1;
            long next = 0;
            while (next < buckets) {
                bucket = next;
                key = key * 2862933555777941757L + 1;
                next = (long) ((bucket + 1) * (double) (1L << 31) / ((key >>> 33) + 1));
            }
            return (int) bucket;
        }
    }
}
