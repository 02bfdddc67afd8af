package io.mainstay.topics.service;

import io.mainstay.common.Check;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.memory.StoreMemory;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.placement.AssignedGroupProvisioner;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.kernel.placement.GroupProvisioner;
import io.mainstay.kernel.placement.NodePool;
import io.mainstay.kernel.placement.NodeRole;
import io.mainstay.kernel.placement.PreferredLeaderElector;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.tier.TieredStorage;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.ArrivalMark;
import io.mainstay.topics.api.ReplicationStatus;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.command.TopicMetadataCommand;
import io.mainstay.topics.command.TopicMetadataCommand.AssignedChange;
import io.mainstay.topics.command.TopicMetadataCommand.PartitionName;
import io.mainstay.topics.command.TopicMetadataCommand.Pin;
import io.mainstay.topics.command.TopicMetadataCommand.Reassign;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.TransactionCoordinator;
import io.mainstay.topics.rules.TopicRules;
import io.mainstay.topics.rules.TopicTierRules;
import io.mainstay.topics.state.TopicsMachine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// Validates topic changes, and proposes them to `meta`. Thread-safe.
final class TopicChangeService {

    /// The limit for changes that are waiting to be written to `meta`.
    private static final long MAX_PENDING_BYTES = 16L << 20;

    /// Another node may pin a selected raft group first.
    private static final int ASSIGNMENT_ATTEMPTS = 3;

    private final Platform platform;
    private final TopicsMachine topics;
    private final Function<TopicView, CompletableFuture<Void>> awaitOpen;
    private final ReplicationStatus replicas;
    private final TopicFlushPolicy flush;
    private final GroupProvisioner provisioner;
    private final AssignedGroupProvisioner assignedGroups;
    private final PreferredLeaderElector elector;
    private final StoreMemory memory;
    private final CommandWriter<Result<TopicView>> changes;

    /// The last view that was found to need no serials, or for which they were requested.
    private volatile TopicsView serialsChecked = TopicsView.NONE;

    private volatile Supplier<Optional<String>> tierUnavailable =
            () -> Optional.of("the node is starting");

    TopicChangeService(
            Platform platform,
            RaftGroup meta,
            TopicsMachine topics,
            Function<TopicView, CompletableFuture<Void>> awaitOpen,
            ReplicationStatus replicas,
            TopicFlushPolicy flush,
            GroupProvisioner provisioner,
            AssignedGroupProvisioner assignedGroups,
            PreferredLeaderElector elector) {
        this.assignedGroups = assignedGroups;
        this.elector = elector;
        this.memory = meta.memory().store(StoreKind.TOPICS);
        memory.measureWith(() -> topics.view().heapBytes());
        memory.measureNamespacesWith(
                sink -> {
                    TopicsView view = topics.view();
                    view.namespaces().forEach(name -> sink.accept(name, view.in(name).heapBytes()));
                });
        this.provisioner = provisioner;
        this.platform = platform;
        this.topics = topics;
        this.awaitOpen = awaitOpen;
        this.replicas = replicas;
        this.flush = flush;
        this.changes = new CommandWriter<>(meta, MachineId.TOPICS, MAX_PENDING_BYTES);
    }

    CompletableFuture<Result<TopicView>> dryRun(TopicChange change) {
        Result<TopicView> rejected = validate(change);
        return CompletableFuture.completedFuture(
                rejected == null
                        ? topics.dryRun(command(withoutFactor(flush.withDefault(change))))
                        : rejected);
    }

    private static TopicChange withoutFactor(TopicChange change) {
        return change instanceof TopicChange.Create create ? create.withFactor(0) : change;
    }

    static boolean isInternal(TopicChange change) {
        String name = QualifiedName.nameOf(change.name());
        return name.equals(ConsumerGroupCoordinator.TOPIC)
                || name.equals(TransactionCoordinator.TOPIC);
    }

    private @Nullable Result<TopicView> validate(TopicChange change) {
        Result<TopicView> internal = validateInternalTopic(change);
        TopicView current = topics.view().topic(change.name());
        Result<TopicView> rejected =
                internal != null ? internal : TopicRules.validate(change, current);
        if (rejected == null) {
            rejected = flush.validate(change, current);
        }
        return rejected != null
                ? rejected
                : TopicTierRules.validate(
                        TopicRules.canonical(change),
                        current,
                        isInternal(change)
                                ? Optional.of("the topic is internal")
                                : tierUnavailable.get());
    }

    void useTiers(TieredStorage tiers) {
        tierUnavailable = tiers::unavailableReason;
        tiers.setPolicies(
                MachineId.LOGS,
                partition -> TopicTierRules.policyOf(topics.view().topicOf(partition)));
    }

    /// The partitions of the internal topics map groups and transactional ids to their state.
    private static @Nullable Result<TopicView> validateInternalTopic(TopicChange change) {
        String name = QualifiedName.nameOf(change.name());
        String namespace = QualifiedName.namespaceOf(change.name());
        if (!isInternal(change)) {
            return null;
        }
        String maxBytes = TopicSetting.MAX_MESSAGE_BYTES.key();
        return switch (change) {
            case TopicChange.Create create
                    when create.partitions() == ConsumerGroupCoordinator.partitionsIn(namespace)
                            && (namespace.equals(NamespaceName.DEFAULT)
                                    || name.equals(ConsumerGroupCoordinator.TOPIC)) ->
                    null;
            case TopicChange.Configure configure ->
                    configure.settings().get(maxBytes) == null
                            ? null
                            : new Result.Rejected<>(
                                    TopicError.BAD_SETTING,
                                    "%s cannot be changed for the internal topic '%s'"
                                            .formatted(maxBytes, name));
            case TopicChange.Create _, TopicChange.Delete _, TopicChange.Grow _ ->
                    new Result.Rejected<>(
                            TopicError.BAD_NAME,
                            "Topic '%s' is internal: it cannot be created, deleted or given more partitions"
                                    .formatted(name));
        };
    }

    private TopicMetadataCommand command(TopicChange change) {
        return new TopicMetadataCommand.Change(newId(), TopicRules.canonical(change));
    }

    /// Requests serials for the topics that release 0.2.0 created. Called periodically.
    void assignMissingSerials() {
        TopicsView view = topics.view();
        if (view.equals(serialsChecked)) {
            return;
        }
        serialsChecked = view;
        if (view.all().stream().anyMatch(topic -> topic.serials().size() < topic.partitions())) {
            write(
                    new TopicMetadataCommand.AssignSerials(),
                    true,
                    _ -> serialsChecked = TopicsView.NONE);
        }
    }

    /// Deletes the offsets topic of a namespace other than `default`, which clients cannot do.
    CompletableFuture<Result<TopicView>> deleteOffsetsTopic(String namespace) {
        Check.that(!namespace.equals(NamespaceName.DEFAULT), "The default namespace is permanent");
        return propose(
                new TopicChange.Delete(
                        QualifiedName.of(namespace, ConsumerGroupCoordinator.TOPIC)));
    }

    /// Marks let retention free disk space, so they are written even when the disk is full.
    void storeMarks(TopicView topic, Map<Integer, ArrivalMark> marks) {
        TopicMetadataCommand command =
                new TopicMetadataCommand.MarkArrivals(topic.id(), topic.storedName(), marks);
        write(command, true, _ -> {});
    }

    CompletableFuture<Result<TopicView>> change(
            TopicChange request, List<List<Integer>> assignment) {
        Result<TopicView> rejected = validate(request);
        if (rejected != null) {
            return CompletableFuture.completedFuture(rejected);
        }
        TopicChange change = flush.withDefault(request);
        if (change instanceof TopicChange.Grow
                && topics.view().topic(change.name()) instanceof TopicView topic) {
            return place(change, replicas.factor(topic), assignment, ASSIGNMENT_ATTEMPTS);
        }
        if (!(change instanceof TopicChange.Create create) || isInternal(change)) {
            return propose(withoutFactor(change));
        }
        return provisionAndCreate(create, assignment)
                .thenApply(
                        outcome -> {
                            if (outcome instanceof Result.Applied(TopicView topic)) {
                                TopicSettingWarnings.logFactor(
                                        topic, create.replicationFactor(), replicas.factor(topic));
                            }
                            return outcome;
                        });
    }

    private CompletableFuture<Result<TopicView>> provisionAndCreate(
            TopicChange.Create create, List<List<Integer>> assignment) {
        return provisioner
                .ensureGroups(
                        create.replicationFactor(),
                        new NodePool(NodeRole.TOPICS, QualifiedName.namespaceOf(create.name())))
                .handle(
                        (factor, failure) ->
                                failure == null
                                        ? place(
                                                create.withFactor(factor),
                                                factor,
                                                assignment,
                                                ASSIGNMENT_ATTEMPTS)
                                        : notProvisioned(failure))
                .thenCompose(outcome -> outcome);
    }

    private CompletableFuture<Result<TopicView>> place(
            TopicChange change, int factor, List<List<Integer>> assignment, int attempts) {
        if (assignment.isEmpty()) {
            return propose(change);
        }
        int limit = DataGroups.MAX_GROUPS_PER_NODE * replicas.nodes().size();
        if (Set.copyOf(assignment).size() > limit) {
            return CompletableFuture.completedFuture(
                    new Result.Rejected<>(
                            TopicError.BAD_ASSIGNMENT,
                            "The cluster allows at most %d different replica assignments"
                                    .formatted(limit)));
        }
        Map<List<Integer>, CompletableFuture<Pin>> byNodes = new HashMap<>();
        Function<List<Integer>, CompletableFuture<Pin>> provide =
                nodes ->
                        assignedGroups
                                .ensureGroupOn(factor, nodes)
                                .thenApply(group -> new Pin(group, nodes));
        List<CompletableFuture<Pin>> pins =
                assignment.stream().map(nodes -> byNodes.computeIfAbsent(nodes, provide)).toList();
        return CompletableFuture.allOf(pins.toArray(CompletableFuture[]::new))
                .thenApply(_ -> pins.stream().map(CompletableFuture::join).toList())
                .handle(
                        (provided, failure) ->
                                failure == null
                                        ? proposeAssigned(change, factor, provided, attempts)
                                        : notProvisioned(failure))
                .thenCompose(outcome -> outcome);
    }

    private CompletableFuture<Result<TopicView>> proposeAssigned(
            TopicChange change, int factor, List<Pin> pins, int attempts) {
        return propose(change, new AssignedChange(newId(), TopicRules.canonical(change), pins))
                .thenCompose(
                        outcome ->
                                switch (outcome) {
                                    case Result.Applied<TopicView> _ ->
                                            awaitLeaders(pins).thenApply(_ -> outcome);
                                    case Result.Rejected<TopicView> rejected
                                            when attempts > 1
                                                    && rejected.kind() == Result.Kind.UNAVAILABLE ->
                                            place(
                                                    change,
                                                    factor,
                                                    pins.stream().map(Pin::nodes).toList(),
                                                    attempts - 1);
                                    default -> CompletableFuture.completedFuture(outcome);
                                });
    }

    /// A raft group that is used again may still have to move.
    private CompletableFuture<Void> awaitLeaders(List<Pin> pins) {
        return CompletableFuture.allOf(
                pins.stream()
                        .map(Pin::group)
                        .distinct()
                        .map(elector::elect)
                        .toArray(CompletableFuture[]::new));
    }

    /// See [io.mainstay.topics.api.TopicStore#reassign].
    CompletableFuture<Result<TopicView>> reassign(
            int group, Map<String, List<Integer>> partitions, List<Integer> nodes) {
        List<PartitionName> names = new ArrayList<>();
        partitions.forEach(
                (topic, indexes) ->
                        indexes.forEach(index -> names.add(new PartitionName(topic, index))));
        CompletableFuture<Result<TopicView>> result = new CompletableFuture<>();
        write(new Reassign(new Pin(group, nodes), names), true, result::complete);
        return result;
    }

    private static CompletableFuture<Result<TopicView>> notProvisioned(Throwable failure) {
        Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
        return CompletableFuture.completedFuture(
                new Result.Rejected<>(
                        cause instanceof IllegalStateException
                                ? TopicError.BAD_ASSIGNMENT
                                : TopicError.UNAVAILABLE,
                        String.valueOf(cause.getMessage())));
    }

    private CompletableFuture<Result<TopicView>> propose(TopicChange change) {
        return propose(change, command(change));
    }

    private CompletableFuture<Result<TopicView>> propose(
            TopicChange change, TopicMetadataCommand command) {
        long growth = growthOf(change);
        String excess = memory.reserve(growth);
        if (excess != null) {
            return CompletableFuture.completedFuture(
                    new Result.Rejected<>(
                            TopicError.QUOTA_EXCEEDED, "Topic change rejected: " + excess));
        }
        CompletableFuture<Result<TopicView>> result = new CompletableFuture<>();

        write(
                command,
                change instanceof TopicChange.Delete,
                outcome -> {
                    memory.release(growth);
                    if (outcome instanceof Result.Applied(TopicView topic)
                            && !(change instanceof TopicChange.Delete)) {
                        TopicSettingWarnings.log(topic, replicas.replicas(topic, 0).size());
                    }
                    result.complete(outcome);
                });
        return result.thenCompose(
                outcome ->
                        outcome instanceof Result.Applied(TopicView topic)
                                        && (change instanceof TopicChange.Create
                                                || change instanceof TopicChange.Grow)
                                ? awaitOpen.apply(topic).thenApply(open -> outcome)
                                : CompletableFuture.completedFuture(outcome));
    }

    /// Internal topics are always admitted, because existing topics cannot be consumed without them.
    private long growthOf(TopicChange change) {
        TopicView current = topics.view().topic(change.name());
        return switch (change) {
            case TopicChange.Create create when current == null && !isInternal(change) ->
                    TopicView.heapBytes(create.name(), create.partitions());
            case TopicChange.Grow grow when current != null ->
                    Math.max(
                            0,
                            TopicView.heapBytes("", grow.partitions())
                                    - TopicView.heapBytes("", current.partitions()));
            default -> 0;
        };
    }

    /// Generates a random version 4 UUID (RFC 9562), so that it never equals one of Kafka's
    /// reserved ids.
    private UUID newId() {
        long high = platform.random().nextLong() & ~0xF000L | 0x4000L;
        long low = platform.random().nextLong() & ~(3L << 62) | 1L << 63;
        return new UUID(high, low);
    }

    private void write(
            TopicMetadataCommand command, boolean freesSpace, Consumer<Result<TopicView>> done) {
        changes.write(
                EncodedCommand.of(TopicMetadataCommand.CODEC, command, freesSpace),
                result -> done.accept(Result.flatten(result)));
    }
}
