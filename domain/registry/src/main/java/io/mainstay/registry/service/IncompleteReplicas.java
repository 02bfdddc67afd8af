package io.mainstay.registry.service;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceName;

import java.util.List;

/// Finds the services that this node must not serve, because its replica of their services group
/// [is incomplete][RaftGroup#isIncomplete]. A client would replace its cache with the partial list.
///
/// Thread-safe, and cheap enough for every request while all replicas are complete.
final class IncompleteReplicas {

    static final Result<Result.Empty> UNAVAILABLE =
            new Result.Rejected<>(
                    Result.Kind.UNAVAILABLE,
                    "This node could not load a raft group of the registry; see `mainstay status`.");

    private final RegistryGroups groups;
    private volatile List<RaftGroup> replicas = List.of();

    IncompleteReplicas(RegistryGroups groups) {
        this.groups = groups;
    }

    /// Call it after the raft groups have started.
    void start() {
        replicas = groups.all();
    }

    boolean isEmpty() {
        for (RaftGroup replica : replicas) {
            if (replica.isIncomplete()) {
                return false;
            }
        }
        return true;
    }

    boolean holds(ServiceName name) {
        return !isEmpty() && groups.homeOf(name).isIncomplete();
    }

    /// Whether a scope may have a service of an incomplete replica.
    boolean affects(ReadScope scope) {
        return !isEmpty() && (!scope.isWithinService() || holds(scope.serviceName()));
    }
}
