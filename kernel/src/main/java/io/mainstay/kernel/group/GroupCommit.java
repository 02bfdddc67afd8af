package io.mainstay.kernel.group;

/// When commands that wait go to the log: those of all raft groups of a node go together, and share a write, a sync and their frames to other nodes. Thread-safe.
public interface GroupCommit {

    /// Nothing waits for anything.
    GroupCommit IMMEDIATE =
            new GroupCommit() {
                @Override
                public void join(int commands, int bytes, Runnable propose) {
                    propose.run();
                }

                @Override
                public void onMoreCommands(int commands, int bytes) {}

                @Override
                public void onRepliesSent() {}
            };

    /// Commands are ready to be proposed.
    ///
    /// @param propose proposes them and those that came meanwhile; runs once, on the driver's thread or on this one, and must not block
    void join(int commands, int bytes, Runnable propose);

    /// Somebody who has joined and was not asked to propose yet has so many more.
    void onMoreCommands(int commands, int bytes);

    /// Those who had joined have their answers, and may soon be back.
    void onRepliesSent();
}
