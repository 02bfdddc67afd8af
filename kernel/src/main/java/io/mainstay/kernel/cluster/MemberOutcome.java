package io.mainstay.kernel.cluster;

/// What became of a [MemberCommand].
public sealed interface MemberOutcome {

    /// @param member as the cluster knows it now; of a command that names none a member without an id
    record Done(ClusterMember member) implements MemberOutcome {}

    /// Nothing changed.
    ///
    /// @param reason a sentence for people
    record Rejected(String reason) implements MemberOutcome {}
}
