package io.mainstay.registry.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.registry.api.ClientOrigin;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.InstanceRegistration;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.api.ServiceInstancesView;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.consul.CatalogBackend;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;

/// Connects Consul's catalog to this node's registry.
record RegistryCatalogBackend(
        RegistryService registry,
        RegistryReadBarrier barrier,
        RegistryGroups groups,
        LocalRegistryState local,
        LeaseRouting routing,
        RegistryProposer proposer,
        InstanceAdmission admission)
        implements CatalogBackend {
    @Override
    public void awaitCurrent(
            ReadScope scope, Duration maxAge, Consumer<Result<Result.Empty>> done) {
        barrier.await(scope, maxAge, done);
    }

    @Override
    public ServiceInstancesView service(ServiceName name) {
        return registry.subscribedView(name);
    }

    @Override
    public long watermark() {
        return registry.isSharded()
                ? registry.shards().loader().revisionSum()
                : groups.all().stream()
                        .mapToLong(group -> Math.max(0, group.status().appliedOffset()))
                        .sum();
    }

    @Override
    public void onChange(Consumer<ServiceName> listener) {
        local.onChange(listener);
    }

    @Override
    public Set<InstanceKey> persistentInstances() {
        return registry.persistentInstances();
    }

    @Override
    public boolean isLeader(ServiceName name) {
        return registry.isLeader(name);
    }

    @Override
    public int leaderOf(ServiceName name) {
        return routing.leaderOf(name);
    }

    @Override
    public void replace(
            RegisteredInstance seen,
            @Nullable InstanceRegistration next,
            boolean asLeader,
            Consumer<Result<Long>> done) {
        WriteCondition unchanged = new WriteCondition.IfVersion(seen.revision());
        if (next == null) {
            if (asLeader) {
                proposer.proposeEviction(
                        new RegistryCommand.Evict(seen.key(), seen.registration()), done);
            } else {
                registry.cancelIfCurrent(seen, done);
            }
        } else if (!asLeader) {
            registry.registerIf(unchanged, next, ClientOrigin.UNKNOWN, done);
        } else if (RegistryLimits.validate(next) instanceof String error) {
            done.accept(new Result.Rejected<>(Result.Kind.INVALID, error));
        } else {
            admission.admit(
                    next,
                    done,
                    admitted ->
                            proposer.proposeAsLeader(
                                    seen.key(),
                                    new RegistryCommand.RegisterIf(unchanged, next),
                                    admitted));
        }
    }
}
