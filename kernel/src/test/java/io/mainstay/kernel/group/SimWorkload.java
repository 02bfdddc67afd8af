package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/// What the groups of a simulation are used for.
public interface SimWorkload {

    /// Fresh machines for a member of that group.
    List<StateMachine<?, ?>> machines(SimHost host, int group);

    /// @param number differs from command to command
    Command command(int group, long number, RandomGenerator random);

    /// A large command in place of the next proposal; `null`: an ordinary proposal.
    default @Nullable Large large(long number, RandomGenerator random) {
        return null;
    }

    /// False if no two commands are equal: then the checker also sees one that stands in the log twice, or that was refused and stands
    /// there all the same.
    boolean repeatsCommands();

    /// Whether the members' states are compared after the entry at that offset; states that are large are compared now and then.
    default boolean isComparedAt(long offset) {
        return true;
    }

    /// Whether the same snapshot has the same bytes on every member, and when a member takes it again.
    default boolean hasIdenticalSnapshots() {
        return true;
    }

    /// A node has started: what else runs on its groups begins.
    default void onNodeStarted(SimHost host) {}

    /// Faults are over. Whoever works on the groups comes to an end.
    default void onHealed() {}

    /// Asked again and again after that, until nothing is left to be done.
    default boolean isSettled() {
        return true;
    }

    /// What is left to be done, for people.
    default String describePendingWork() {
        return "";
    }

    record Command(MachineId machine, int version, ByteBuffer bytes) {}

    /// @param head empty if the machine gets the payload's bytes
    record Large(Command head, ByteBuffer payload) {}
}
