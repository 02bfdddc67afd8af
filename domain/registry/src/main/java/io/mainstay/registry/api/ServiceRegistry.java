package io.mainstay.registry.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/// The service registry. Thread-safe; no call blocks.
///
/// A change completes when it is durable, applied and visible in this node's views. `done` is
/// called exactly once, on a registry thread, so it must hand any work off to the caller's own
/// thread.
public interface ServiceRegistry {

    /// The result of a change to an instance that does not exist.
    Result<Long> NOT_FOUND = new Result.Rejected<>(Result.Kind.NOT_FOUND, "instance not found");

    void register(
            InstanceRegistration registration, ClientOrigin origin, Consumer<Result<Long>> done);

    /// Registers an instance if the condition holds for its [revision][RegisteredInstance#revision]. A
    /// conditional registration is never provisional, so it needs a quorum.
    void registerIf(
            WriteCondition condition,
            InstanceRegistration registration,
            ClientOrigin origin,
            Consumer<Result<Long>> done);

    /// Registers an instance on behalf of another client, whose origin is unknown.
    default void register(InstanceRegistration registration, Consumer<Result<Long>> done) {
        register(registration, ClientOrigin.UNKNOWN, done);
    }

    void cancel(InstanceKey key, Consumer<Result<Long>> done);

    /// Like [#cancel], but keeps an instance that `holder` has changed after its timestamp `stampMs`.
    /// A timestamp of 0 always cancels.
    default void cancelAsOf(
            InstanceKey key, String holder, long stampMs, Consumer<Result<Long>> done) {
        cancel(key, done);
    }

    /// Sets an operator's status override; see [RegisteredInstance#status()]. Has no effect if the
    /// instance already has that status.
    void override(InstanceKey key, ServiceInstanceStatus status, Consumer<Result<Long>> done);

    /// Removes the override and sets the owner's status to `declared`. Has no effect if there is no
    /// override.
    void clearOverride(
            InstanceKey key, ServiceInstanceStatus declared, Consumer<Result<Long>> done);

    /// Removes the override and restores the owner's status. Has no effect if there is no override.
    ///
    /// @param fallback the new status if the owner's is not known
    void restoreStatus(
            InstanceKey key, ServiceInstanceStatus fallback, Consumer<Result<Long>> done);

    /// Sets an operator's weight, which is kept when the owner registers again.
    ///
    /// @param weight 0 to 10,000, or [#OWNER_WEIGHT] to restore the owner's weight
    void overrideWeight(InstanceKey key, int weight, Consumer<Result<Long>> done);

    int OWNER_WEIGHT = -1;

    /// Adds or replaces metadata entries.
    void putMetadata(
            InstanceKey key, SortedMap<String, String> entries, Consumer<Result<Long>> done);

    /// Renews a lease (a heartbeat). Costs one volatile write and no raft log entry. `ownerStampMs`
    /// is 0 if the client sent none.
    RenewOutcome renew(InstanceKey key, long ownerStampMs, ClientOrigin origin);

    /// Renews a lease on behalf of another client, whose origin is unknown.
    default RenewOutcome renew(InstanceKey key, long ownerStampMs) {
        return renew(key, ownerStampMs, ClientOrigin.UNKNOWN);
    }

    /// Whether the registry is spread over shards. This node's views then have only what [#isKnown].
    default boolean isSharded() {
        return false;
    }

    /// Whether every scope [is known][#isKnown]: the registry is not sharded, and this node has
    /// loaded all of it. Cheaper than a check of one scope.
    default boolean isComplete() {
        return true;
    }

    /// Whether [#view] and [#instance] have all of a scope. Otherwise what they lack may still exist.
    /// The call starts loading the scope, and keeps it cached for a while.
    default boolean isKnown(ReadScope scope) {
        return true;
    }

    /// Calls `done` on any thread once the scope [is known][#isKnown], or with the reason why it is not.
    default void load(ReadScope scope, Consumer<Result<Result.Empty>> done) {
        done.accept(Result.DONE);
    }

    /// Returns all services of a namespace with their counts, possibly without instances and changes.
    /// Needs [ReadScope#DIRECTORY], and may lag by a second.
    default RegistryView directory(String namespace) {
        return view(namespace);
    }

    /// Like [#directory], in any order, with details that take a scan of the instances.
    default List<ServiceSummary> summaries(String namespace) {
        return view(namespace).services().values().stream().map(ServiceSummary::of).toList();
    }

    /// Returns false if the directory is known to lack the service. Loads nothing.
    default boolean mayExist(ServiceName name) {
        return view(name.namespace()).service(name.service()) != null;
    }

    /// Returns the current view, which is never older than the last change that this node
    /// acknowledged. The view is empty for a namespace without services.
    RegistryView view(String namespace);

    /// Returns the namespaces that have services, sorted.
    List<String> namespaces();

    /// Whether a fault of this node keeps its views from advancing, while other nodes are reachable.
    default boolean isOutdated() {
        return false;
    }

    Optional<RegisteredInstance> instance(InstanceKey key);

    /// Fetches the leases of one service, by instance id, from the leader of its raft group.
    ///
    /// @param done called once, on any thread, within a few seconds; gets an empty map if the
    ///     leader does not respond
    void leases(String namespace, String service, Consumer<Map<String, LeaseView>> done);

    ProtectionView protection();

    /// Returns this node's counters since it started.
    RegistryTotals totals();

    /// Turns eviction protection on or off. The operator's choice is written to the raft log.
    void enableProtection(boolean enabled, Consumer<Result<Long>> done);

    /// Resumes the suspended evictions of a service: its instances with an expired lease are
    /// evicted.
    void releaseProtection(String namespace, String service, Consumer<Result<Long>> done);

    /// Calls `listener` with the current view of `namespace` immediately, and again after each
    /// change until the subscription is closed.
    ///
    /// A slow listener may skip views, but always gets the latest one, and never an older one. Each
    /// view is complete: the changes since sequence n are the entries of `recent` above n, provided
    /// that n is within the delta window.
    Subscription subscribe(String namespace, Consumer<RegistryView> listener);

    interface Subscription extends AutoCloseable {
        @Override
        void close();
    }
}
