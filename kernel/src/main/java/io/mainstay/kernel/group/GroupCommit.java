package io.mainstay.kernel.group;

/// Decides when waiting commands are proposed. The commands of all raft groups of a shard are
/// proposed together, and share one write, one sync and one send to each peer. Thread-safe.
public interface GroupCommit {

    /// Proposes every command immediately.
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

    /// Joins the next commit with commands that are ready.
    ///
    /// @param propose proposes these commands and any added since. It runs once, on the driver
    ///     thread or the calling thread, and must not block
    void join(int commands, int bytes, Runnable propose);

    /// Reports more commands from a proposer that has joined and whose `propose` has not run yet.
    void onMoreCommands(int commands, int bytes);

    /// Reports that a proposer's clients have their replies, and may soon send more commands.
    void onRepliesSent();
}
