package io.mainstay.keyspace.placement;

import io.mainstay.common.Result;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.keyspace.command.NamespacePlacement;
import io.mainstay.keyspace.command.PlacementUpdate;
import io.mainstay.keyspace.state.KeyDirectoryMachine;

import java.util.SortedMap;
import java.util.function.Consumer;

/// Reads and updates the [NamespacePlacement]s through this node's replica, which may lag. Thread-safe.
public final class KeyDirectory {
    private final ReplicatedService<KeyDirectoryMachine, Boolean> service;
    private final int home;
    private volatile KeyDirectoryMachine machine = new KeyDirectoryMachine();

    public KeyDirectory(ReplicatedService<KeyDirectoryMachine, Boolean> service, int home) {
        this.service = service;
        this.home = home;
    }

    /// @param onChange runs on the apply thread
    public void start(ServiceRuntime runtime, Runnable onChange) {
        service.start(runtime);
        service.onReplica(
                replica -> {
                    machine = replica.machine();
                    machine.observe(onChange);
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
    }

    public SortedMap<String, NamespacePlacement> rows() {
        return machine.view();
    }

    public NamespacePlacement placementOf(String namespace) {
        return rows().get(namespace) instanceof NamespacePlacement row
                ? row
                : NamespacePlacement.initial(namespace, home);
    }

    /// @param done receives false if the row is no longer `old`
    public void update(
            NamespacePlacement old, NamespacePlacement changed, Consumer<Result<Boolean>> done) {
        service.write(
                home,
                EncodedCommand.of(
                        PlacementUpdate.CODEC, new PlacementUpdate(old.version(), changed), true),
                done);
    }
}
