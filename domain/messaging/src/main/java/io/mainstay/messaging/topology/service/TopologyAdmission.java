package io.mainstay.messaging.topology.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.Bind;
import io.mainstay.messaging.api.TopologyChange.DeclareExchange;
import io.mainstay.messaging.api.TopologyChange.DeclareQueue;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyLimitError;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.topology.state.TopologySizes;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Reserves memory for a new queue, exchange, binding, policy or permission until its declaration has an outcome. Thread-safe.
///
/// After a leak of queues, the operator needs a policy to expire them, and subscribers that
/// reconnect need their node's fan-out queue. So policies and fan-out are each guaranteed the
/// minimum size of a store, even if the store is full.
final class TopologyAdmission {

    private record Guarantee(String contents, LongSupplier usedBytes, AtomicLong reservedBytes) {}

    private final StoreMemory memory;
    private final Guarantee policies;
    private final Guarantee fanout;

    TopologyAdmission(StoreMemory memory, LongSupplier policyBytes, LongSupplier fanoutBytes) {
        this.memory = memory;
        this.policies = new Guarantee("policies", policyBytes, new AtomicLong());
        this.fanout = new Guarantee("subscriptions without a queue", fanoutBytes, new AtomicLong());
    }

    CompletableFuture<Result<TopologyUpdate>> admit(
            TopologyChange change,
            TopologyView view,
            Supplier<CompletableFuture<Result<TopologyUpdate>>> propose) {
        long growth = growthOf(change, view);
        String excess = memory.reserve(growth);
        if (excess == null) {
            return propose.get().whenComplete((_, _) -> memory.release(growth));
        }
        if (guaranteeOf(change)
                instanceof Guarantee(String contents, LongSupplier used, AtomicLong reserved)) {
            if (reserved.addAndGet(growth) + used.getAsLong() <= memory.minimumBytes()) {
                return propose.get().whenComplete((_, _) -> reserved.addAndGet(-growth));
            }
            reserved.addAndGet(-growth);
            excess =
                    "%s would exceed their guaranteed %,d bytes, and %s"
                            .formatted(contents, memory.minimumBytes(), excess);
        }
        return exists(change, view)
                ? propose.get()
                : CompletableFuture.completedFuture(
                        new Result.Rejected<>(
                                TopologyLimitError.STORE_FULL, "declaration rejected: " + excess));
    }

    private @Nullable Guarantee guaranteeOf(TopologyChange change) {
        return switch (change) {
            case PutPolicy _ -> policies;
            case DeclareQueue queue when queue.name().startsWith(QueueView.FANOUT_PREFIX) -> fanout;
            case Bind bind when bind.destination().startsWith(QueueView.FANOUT_PREFIX) -> fanout;
            default -> null;
        };
    }

    private static long growthOf(TopologyChange change, TopologyView view) {
        return switch (change) {
            case DeclareQueue queue -> TopologySizes.ofQueue(queue.name(), queue.arguments());
            case DeclareExchange exchange ->
                    TopologySizes.ofExchange(exchange.name(), exchange.arguments());
            case Bind bind ->
                    TopologySizes.ofBinding(
                            bind.source(), bind.destination(), bind.routingKey(), bind.arguments());
            case PutPolicy put -> growthOfPolicy(put, view);
            case PutPermission put ->
                    TopologySizes.ofPermission(
                            put.user(), put.vhost(), put.configure(), put.write(), put.read());
            default -> 0;
        };
    }

    private static long growthOfPolicy(PutPolicy put, TopologyView view) {
        long bytes = TopologySizes.ofPolicy(put.name(), put.pattern(), put.definition());
        if (view.vhost(put.vhost()) instanceof VhostView vhost
                && vhost.policy(put.name(), put.operator()) instanceof PolicyView old) {
            bytes -= TopologySizes.ofPolicy(old.name(), old.pattern(), old.definition());
        }
        return Math.max(0, bytes);
    }

    /// Clients repeat their declarations at each connect, which must work at the limit too.
    private static boolean exists(TopologyChange change, TopologyView view) {
        return switch (change) {
            case DeclareQueue queue ->
                    view.vhost(queue.vhost()) instanceof VhostView vhost
                            && vhost.queue(queue.name()) != null;
            case DeclareExchange exchange ->
                    view.vhost(exchange.vhost()) instanceof VhostView vhost
                            && vhost.exchange(exchange.name()) != null;
            case Bind bind ->
                    view.vhost(bind.vhost()) instanceof VhostView vhost
                            && vhost.bindingsTo(bind.destination(), bind.toExchange()).stream()
                                    .anyMatch(
                                            each ->
                                                    each.source().equals(bind.source())
                                                            && each.routingKey()
                                                                    .equals(bind.routingKey())
                                                            && each.arguments()
                                                                    .equals(bind.arguments()));
            // A repeated policy has no growth, so it needs no exception.
            case PutPolicy _ -> false;
            case PutPermission put -> view.permission(put.user(), put.vhost()) != null;
            default -> true;
        };
    }
}
