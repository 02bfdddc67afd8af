package io.mainstay.topics.service;

import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.topics.api.AclPattern;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicCopy;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.AclCommand;
import io.mainstay.topics.state.AclsMachine;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Implements [AclStore] on `meta`, the raft group for cluster metadata: reads and changes Kafka
/// ACLs.
final class AclService implements AclStore {

    private static final long MAX_PENDING_BYTES = 4L << 20;

    private final AclsMachine machine;
    private final CommandWriter<String> changes;
    private final StoreMemory memory;
    private final FeatureGate features;

    AclService(RaftGroup meta, AclsMachine machine, FeatureGate features) {
        this.features = features;
        this.machine = machine;
        this.memory = meta.memory().store(StoreKind.ACCESS);
        this.changes = new CommandWriter<>(meta, MachineId.ACLS, MAX_PENDING_BYTES);
    }

    @Override
    public AclSet current() {
        return machine.view();
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> change(
            Collection<KafkaAcl> added, Collection<KafkaAcl> removed) {
        long growth =
                added.stream()
                        .filter(acl -> !current().all().contains(acl))
                        .mapToLong(AclsMachine::sizeOf)
                        .sum();
        boolean staysClosed = !removed.isEmpty() && features.isEnabled(Feature.CLOSED_RESOURCES);
        return write(
                AclCommand.change(List.copyOf(added), List.copyOf(removed), staysClosed),
                growth,
                !removed.isEmpty());
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> open(Collection<AclPattern> patterns) {
        return write(AclCommand.open(List.copyOf(patterns)), 0, true);
    }

    @Override
    public CompletableFuture<Result<Result.Empty>> addSources(
            TopicView topic, Collection<String> sources) {
        List<TopicCopy> missing =
                sources.stream()
                        .distinct()
                        .map(source -> TopicCopy.of(topic, source))
                        .filter(copy -> !current().copies().contains(copy))
                        .toList();
        return missing.isEmpty() || !features.isEnabled(Feature.PROTECTED_COPIES)
                ? CompletableFuture.completedFuture(Result.DONE)
                : write(
                        AclCommand.copies(missing, List.of(), false),
                        missing.stream().mapToLong(AclsMachine::sizeOf).sum(),
                        false);
    }

    CompletableFuture<Result<Result.Empty>> removeCopies(List<TopicCopy> copies) {
        return write(AclCommand.copies(List.of(), copies, false), 0, true);
    }

    /// See [AclsMachine#isScanned].
    boolean isScanned() {
        return machine.isScanned();
    }

    CompletableFuture<Result<Result.Empty>> completeScan() {
        return write(AclCommand.copies(List.of(), List.of(), true), 0, false);
    }

    private CompletableFuture<Result<Result.Empty>> write(
            AclCommand command, long growth, boolean freesSpace) {
        if (memory.excessWith(growth) instanceof String excess) {
            return CompletableFuture.completedFuture(
                    new Result.Rejected<>(Result.Kind.INVALID, "Change rejected: " + excess));
        }
        CompletableFuture<Result<Result.Empty>> result = new CompletableFuture<>();
        changes.write(
                EncodedCommand.of(AclCommand.CODEC, command, freesSpace),
                reply -> result.complete(SettingsOutcomes.of(reply)));
        return result;
    }
}
