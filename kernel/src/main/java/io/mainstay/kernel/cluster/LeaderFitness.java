package io.mainstay.kernel.cluster;

import java.util.Set;

/// Reports whether nodes are fit to lead raft groups: they have started, and have no
/// [Impairment]. Thread-safe.
public interface LeaderFitness {

    /// Considers every node fit.
    LeaderFitness ALL =
            new LeaderFitness() {
                @Override
                public Set<Impairment> impairments(int node) {
                    return Set.of();
                }

                @Override
                public boolean hasStarted(ClusterMember member) {
                    return true;
                }
            };

    /// Returns the impairments of any node; none if it does not respond.
    Set<Impairment> impairments(int node);

    /// Whether a node serves clients. A starting node votes long before that, and a group that it
    /// led would stall until then.
    boolean hasStarted(ClusterMember member);
}
