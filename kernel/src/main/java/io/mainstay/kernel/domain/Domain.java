package io.mainstay.kernel.domain;

import io.mainstay.common.MetricRegistry;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.StateMigration;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;

import java.io.IOException;
import java.util.List;
import java.util.Map;

/// One domain on one node.
///
/// ```
/// machines of each group → the groups run and are served → start, one domain after the other → heads listen → opened … close, the last first
/// ```
/// Leadership of a group may come and go at any time from [#start] on, and a group with a member here may be led elsewhere.
public interface Domain extends AutoCloseable {

    /// Its name in the overview, as `registry`.
    String name();

    /// Its state machines in that group; none if it keeps nothing there. Asked once for each group with a member here, before groups run.
    List<StateMachine<?, ?>> machines(GroupInfo group);

    /// What an earlier release kept in other groups than this one does.
    default StateMigration movedState() {
        return StateMigration.NONE;
    }

    /// Begins to serve: everything that was acknowledged before is applied. Offers the domain's api to heads and to the domains behind it in the list.
    ///
    /// @throws IOException with a sentence for people
    void start(RaftGroups groups) throws IOException, InterruptedException;

    /// Runs after [#start] and before any client is served, if the data directory has lost its
    /// latest changes by a restore or a recovery. Ensures that tokens and ids are not handed out
    /// again. Durable on return; runs again after a crash.
    default void afterRestore() throws IOException, InterruptedException {}

    /// Heads take connections from now on.
    default void onListening() {}

    /// Registers its figures. Called once, after [#start].
    default void registerMetrics(MetricRegistry meters) {}

    /// Figures for people, by name, made anew for each call; empty: the overview has none of this domain.
    default Map<String, Object> overview() {
        return Map.of();
    }

    /// Ends what it started. The groups still run; heads have stopped.
    @Override
    void close();
}
