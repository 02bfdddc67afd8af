package io.mainstay.kernel.group;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;

/// The state machines and commands that a simulation runs on its raft groups.
public interface SimWorkload {

    /// Creates the state machines for a replica of that group.
    List<StateMachine<?, ?>> machines(SimHost host, int group);

    /// @param number unique for each command
    Command command(int group, long number, RandomGenerator random);

    /// A large command in place of the next proposal; `null`: an ordinary proposal.
    default @Nullable Large large(long number, RandomGenerator random) {
        return null;
    }

    /// Returns false if all commands are distinct. The checker then also detects a command that is
    /// in the log twice, or is in the log although it was rejected.
    boolean repeatsCommands();

    /// Whether the replicas' states are compared after the entry at that offset. Large states are
    /// compared only occasionally.
    default boolean isComparedAt(long offset) {
        return true;
    }

    /// Whether a snapshot has the same bytes on every replica, and when a replica takes it again.
    default boolean hasIdenticalSnapshots() {
        return true;
    }

    /// Called when a node has started, to start the services that run on its groups.
    default void onNodeStarted(SimHost host) {}

    /// Called when the faults have ended. The workload's clients should wind down.
    default void onHealed() {}

    /// Polled after healing until the workload has no pending work.
    default boolean isSettled() {
        return true;
    }

    /// Describes the pending work, for the failure message.
    default String describePendingWork() {
        return "";
    }

    record Command(MachineId machine, int version, ByteBuffer bytes) {}

    /// @param head empty if the machine gets the payload's bytes
    record Large(Command head, ByteBuffer payload) {}
}
