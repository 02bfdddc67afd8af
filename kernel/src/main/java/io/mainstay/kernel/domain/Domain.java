package io.mainstay.kernel.domain;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.host.RaftGroups;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The lifecycle of one domain on one node. A *domain* is a module with the logic of one feature,
/// such as the registry or messaging. A *head* is a protocol listener that calls it.
///
/// ```
/// machines (per group) → raft groups run and are served → start (domains in order) → heads listen → onListening … close (reverse order)
/// ```
/// From [#start] on, this node may gain or lose the leadership of a group at any time. A group with
/// a replica on this node may be led by another node.
public interface Domain extends AutoCloseable {

    /// Returns the domain's name in the overview, such as `registry`.
    String name();

    /// Returns the domain's state machines in a raft group; empty if it stores nothing there.
    /// Called for each local replica before it runs: at startup, and when the node gains one later.
    /// See [io.mainstay.kernel.runtime.ReplicatedService#machinesFor].
    List<StateMachine<?, ?>> machines(GroupInfo group);

    /// Returns the state that an earlier release stored in different raft groups.
    default StateMigration movedState() {
        return StateMigration.NONE;
    }

    /// Starts serving, once all previously acknowledged entries are applied. Registers the domain's
    /// API for the heads and for the domains that start later.
    ///
    /// @throws IOException with a user-facing message
    void start(RaftGroups groups) throws IOException, InterruptedException;

    /// Adds the commands that a raft group applies once it has lost its latest changes, in a restore or
    /// a recovery. They precede [#start], and so every timer and request. Called for each restored
    /// group, also in a restore in parts; they may be applied again after a crash.
    default void addRestoreCommands(GroupInfo group, Proposal entry) {}

    /// Runs after [#start] and before any client is served, if the data directory has lost its
    /// latest changes in a restore or a recovery. Durable on return; runs again after a crash. In a
    /// restore in parts it runs only on the first node, which has the groups that are not placed, and
    /// the first data group.
    ///
    /// Clients and services keep running, and remember the lost changes. No outcome may be reversed,
    /// and no number may go back unnoticed. So the comment of each implementation states what happens
    /// to the domain's numbers, timers and outcomes, even if it has nothing to do. The table in
    /// `docs/operations/backup.md` says the same to users.
    void afterRestore() throws IOException, InterruptedException;

    /// Runs after [#start] and before any client is served, on the node that has just bootstrapped a new cluster. Sets the defaults that would break an upgraded one.
    default void afterBootstrap() throws IOException {}

    /// Called once the heads accept connections.
    default void onListening() {}

    /// Applies those of a running node's changed settings that need no restart, and returns their keys.
    default List<String> reconfigure(SettingValues values) {
        return List.of();
    }

    /// Registers the domain's metrics. Called once, after [#start].
    default void registerMetrics(MetricRegistry meters) {}

    /// Returns fresh stats for the overview, by name. If empty, the overview omits this domain.
    default Map<String, Object> overview() {
        return Map.of();
    }

    /// Stops everything that the domain started. The raft groups still run; the heads have stopped.
    @Override
    void close();
}
