package io.mainstay.kernel.cluster;

/// The result of a [MemberCommand].
public sealed interface MemberOutcome {

    /// @param member the updated member; a placeholder without an id if the command refers to none
    record Done(ClusterMember member) implements MemberOutcome {}

    /// The command changed nothing.
    ///
    /// @param reason a user-facing message
    record Rejected(String reason) implements MemberOutcome {
        /// The condition of a [MemberCommand.UpdateIf] does not hold.
        static final Rejected CONFLICT = new Rejected("The node was changed concurrently; retry.");
    }
}
