package io.mainstay.kernel.group;

import java.util.List;

/// Migrates a state machine's state from the raft groups that held it in an earlier release to its
/// current groups. Used once, when a data directory of that release is opened.
public interface StateMigration {

    /// Migrates nothing.
    StateMigration NONE =
            new StateMigration() {
                @Override
                public List<StateMachine<?, ?>> sources(GroupInfo group) {
                    return List.of();
                }

                @Override
                public List<StateMachine<?, ?>> targets(GroupInfo group) {
                    return List.of();
                }
            };

    /// Returns empty state machines into which the old group's snapshot and log are replayed.
    /// Returns none if the group has nothing to migrate.
    List<StateMachine<?, ?>> sources(GroupInfo group);

    /// Returns state machines with the initial state of a new group. Called after all [#sources]
    /// were replayed.
    List<StateMachine<?, ?>> targets(GroupInfo group);
}
