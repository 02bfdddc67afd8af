package io.mainstay.registry.service;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.OverrideRetention;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.RegistryLimits;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.command.RegistryCommand;
import io.mainstay.registry.shard.RegistryShards;
import io.mainstay.registry.view.RegistryViews;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/// Proposes the registry's commands to the raft group of their service. Thread-safe.
final class RegistryProposer {
    private static final int TOMBSTONE_RETENTION_MS = 600_000;

    private final RegistryGroups groups;
    private final RegistryShards shards;
    private final RegistryViews views;
    private volatile OverrideRetention retention = (_, _) -> 0;
    private volatile Map<Integer, CommandWriter<Result<Long>>> writers = Map.of();

    RegistryProposer(RegistryGroups groups, RegistryShards shards, RegistryViews views) {
        this.shards = shards;
        this.groups = groups;
        this.views = views;
    }

    /// Commands are rejected until this call.
    void start(RegistryConfig config) {
        Check.that(writers.isEmpty(), "The registry is already started");
        Map<Integer, CommandWriter<Result<Long>>> created = new HashMap<>();
        for (RaftGroup group : groups.all()) {
            created.put(
                    group.id(),
                    new CommandWriter<>(group, MachineId.REGISTRY, config.maxPendingBytes()));
        }
        writers = Map.copyOf(created);
    }

    void retainOverridesBy(OverrideRetention newRetention) {
        retention = newRetention;
    }

    int retentionMs(InstanceKey key, boolean isEvicted) {
        return views.instance(key).map(found -> retention.retentionMs(found, isEvicted)).orElse(0);
    }

    /// Only Nacos instances retain overrides, and their clients send no timestamps.
    RegistryCommand cancellation(
            InstanceKey key, String holder, long stampMs, boolean leavesTombstone) {
        int retentionMs = retentionMs(key, false);
        if (retentionMs > 0) {
            return new RegistryCommand.RemoveRetaining(key, Long.MAX_VALUE, retentionMs);
        }
        return stampMs > 0
                ? new RegistryCommand.CancelAsOf(
                        key, holder, stampMs, leavesTombstone ? TOMBSTONE_RETENTION_MS : 0)
                : new RegistryCommand.Cancel(key);
    }

    /// Does not check for overrides, because one may be committed ahead of the eviction.
    RegistryCommand eviction(InstanceKey key, long registration) {
        if (views.instance(key).filter(RegistryProposer::isDrained).isPresent()) {
            return new RegistryCommand.EvictDrained(key, registration, TOMBSTONE_RETENTION_MS);
        }
        int retentionMs = retentionMs(key, true);
        return retentionMs == 0
                ? new RegistryCommand.Evict(key, registration)
                : new RegistryCommand.RemoveRetaining(key, registration, retentionMs);
    }

    /// Only streaming clients drain. A Eureka instance also has a timestamp, but is its own holder.
    private static boolean isDrained(RegisteredInstance instance) {
        return instance.ownerStatus() == ServiceInstanceStatus.OUT_OF_SERVICE
                && instance.ownerStampMs() > 0
                && !instance.holder().equals(instance.key().instanceId());
    }

    /// Only a leader's proposal is accepted, and the next call retries a failure.
    void expireOverrides() {
        for (var replica : shards.replicas()) {
            if (replica.machine().nextExpiryMs() <= replica.group().timeMs()) {
                replica.writeAsLeader(encode(new RegistryCommand.ExpireOverrides(), true), _ -> {});
            }
        }
    }

    void submit(
            @Nullable String error,
            InstanceKey key,
            RegistryCommand command,
            Consumer<Result<Long>> done) {
        if (error != null) {
            done.accept(new Result.Rejected<>(Result.Kind.INVALID, error));
        } else {
            submit(key, command, false, done);
        }
    }

    void submit(
            InstanceKey key,
            RegistryCommand command,
            boolean freesSpace,
            Consumer<Result<Long>> done) {
        String error = RegistryLimits.validate(key);
        if (error != null) {
            done.accept(new Result.Rejected<>(Result.Kind.INVALID, error));
            return;
        }
        if (shards.isActive()) {
            shards.writer().write(key, encode(command, freesSpace), done);
        } else {
            submit(groups.groupOf(key.namespace(), key.service()), command, freesSpace, done);
        }
    }

    /// Proposes an eviction as this leader's own decision. It has no effect if leadership has
    /// moved.
    void proposeEviction(RegistryCommand.Evict evict, Consumer<Result<Long>> done) {
        proposeAsLeader(evict.key(), eviction(evict.key(), evict.registration()), done);
    }

    /// Like [#proposeEviction], for any command. A full disk does not reject it.
    void proposeAsLeader(InstanceKey key, RegistryCommand command, Consumer<Result<Long>> done) {
        if (shards.isActive()) {
            shards.writer().writeAsLeader(ServiceName.of(key), encode(command, true), done);
            return;
        }
        int group = groups.groupOf(key.namespace(), key.service());
        CommandWriter<Result<Long>> writer = writers.get(group);
        if (writer == null) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.UNAVAILABLE, "The registry is starting; try again."));
            return;
        }
        writer.writeAsLeader(encode(command, true), result -> done.accept(Result.flatten(result)));
    }

    void submit(
            int group, RegistryCommand command, boolean freesSpace, Consumer<Result<Long>> done) {
        CommandWriter<Result<Long>> writer = writers.get(group);
        if (writer == null) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.UNAVAILABLE, "The registry is starting; try again."));
            return;
        }
        writer.write(encode(command, freesSpace), result -> done.accept(Result.flatten(result)));
    }

    private static EncodedCommand encode(RegistryCommand command, boolean freesSpace) {
        return EncodedCommand.of(RegistryCommand.CODEC, command, freesSpace);
    }
}
