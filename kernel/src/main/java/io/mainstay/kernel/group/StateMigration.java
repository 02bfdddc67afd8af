package io.mainstay.kernel.group;

import java.util.List;

/// The state of one machine on its way from the groups where an earlier release kept it into those where it lives now. Used once, when a data directory
/// of that release is opened.
public interface StateMigration {

    /// Nothing is moved.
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

    /// Machines without state, one for each that the group had: they are given what its log holds. Empty if nothing of the group is moved.
    List<StateMachine<?, ?>> sources(GroupInfo group);

    /// Machines with the state that the new group begins with. Asked after the last [#sources] was
    /// given its state.
    List<StateMachine<?, ?>> targets(GroupInfo group);
}
