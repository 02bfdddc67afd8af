package io.mainstay.registry.state;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryView.Kind;
import io.mainstay.registry.api.ServiceInstancesView;

import java.util.List;

/// A batch of service instance changes that one raft group's state machine has applied, and makes
/// visible to readers at once.
///
/// @param services the current views of the changed services; a removed service has no instances
/// @param changes in apply order; an instance may occur more than once
public record AppliedChanges(List<ServiceInstancesView> services, List<Entry> changes) {

    /// Receives the changes on the group's apply thread. They are visible to readers on return.
    @FunctionalInterface
    public interface Sink {
        void applied(AppliedChanges changes);
    }

    /// @param instance the instance after the change; for `DELETED`, its last state
    /// @param atMs the leader's Unix time
    public record Entry(Kind kind, RegisteredInstance instance, long atMs) {}
}
