package io.mainstay.messaging.topology.view;

import io.mainstay.common.PersistentMap;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.topology.view.BindingTarget.ToExchange;
import io.mainstay.messaging.topology.view.BindingTarget.ToQueue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The distinct targets of a set of bindings, each with the number of bindings that lead to it.
///
/// Immutable; a change copies little. The first message after a change flattens the targets into
/// arrays, in linear time.
final class BindingTargetSet {

    static final BindingTargetSet NONE = new BindingTargetSet(PersistentMap.empty());

    private final PersistentMap<Object, CountedTarget> counted;

    // Built lazily by any reader, always with the same content. The race is safe because all its
    // fields are final.
    private @Nullable TargetArrays arrays;

    private BindingTargetSet(PersistentMap<Object, CountedTarget> counted) {
        this.counted = counted;
    }

    boolean isEmpty() {
        return counted.isEmpty();
    }

    BindingTargetSet with(BindingTarget target) {
        CountedTarget before = counted.get(target.key());
        int bindings = before == null ? 1 : before.bindings + 1;
        return new BindingTargetSet(
                counted.with(target.key(), new CountedTarget(target, bindings)));
    }

    BindingTargetSet without(BindingTarget target) {
        CountedTarget before = counted.get(target.key());
        if (before == null) {
            return this;
        }
        return new BindingTargetSet(
                before.bindings == 1
                        ? counted.without(target.key())
                        : counted.with(
                                target.key(),
                                new CountedTarget(before.target, before.bindings - 1)));
    }

    TargetArrays arrays() {
        TargetArrays cached = arrays;
        if (cached == null) {
            cached = TargetArrays.of(counted.values());
            arrays = cached;
        }
        return cached;
    }

    private record CountedTarget(BindingTarget target, int bindings) {}

    static final class TargetArrays {
        final QueueView[] queues;

        /// The exchanges and the filtered targets.
        final BindingTarget[] indirect;

        private TargetArrays(List<QueueView> queues, List<BindingTarget> indirect) {
            this.queues = queues.toArray(QueueView[]::new);
            this.indirect = indirect.toArray(BindingTarget[]::new);
        }

        private static TargetArrays of(List<CountedTarget> counted) {
            List<QueueView> queues = new ArrayList<>(counted.size());
            List<BindingTarget> indirect = new ArrayList<>();
            for (CountedTarget each : counted) {
                switch (each.target) {
                    case ToQueue(QueueView queue) -> queues.add(queue);
                    case ToExchange _, BindingTarget.Filtered _ -> indirect.add(each.target);
                }
            }
            return new TargetArrays(queues, indirect);
        }
    }
}
