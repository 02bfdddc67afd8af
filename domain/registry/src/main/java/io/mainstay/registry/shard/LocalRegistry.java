package io.mainstay.registry.shard;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.state.AppliedChanges;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;

/// The views, leases and subscribers of this node, which the [SlotCache] fills.
public interface LocalRegistry {
    /// Returns a service without its provisional instances; null if that leaves none.
    @Nullable ServiceInstancesView committed(ServiceName name);

    RegistryViews views();

    /// Makes changes visible to readers.
    void apply(AppliedChanges changes);

    /// Passes a complete view to the service's subscribers.
    void push(ServiceInstancesView view);

    /// Whether the service has subscribers that have got no view yet.
    boolean awaitsFirstPush(ServiceName name);

    /// Gives leases to instances that are new to this node, but have not changed recently.
    void adopt(List<RegisteredInstance> instances);

    /// Drops the leases and recent changes of instances that have left the views, but still exist.
    void release(Set<InstanceKey> keys);

    /// Whether the instance sends its heartbeats to this node.
    boolean isRenewedHere(InstanceKey key);

    /// Returns what has subscribers.
    List<ReadScope> subscribedScopes();

    /// Returns the Unix time that raft groups give their entries.
    long timeMs();
}
