package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.QualifiedName;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.Result;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.platform.Platform;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.OperatorRequest;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Position;
import io.mainstay.transactions.api.GlobalTransactionCoordinator.Stats;
import io.mainstay.transactions.api.ReconciliationReport;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.TransactionOutcome.Done;
import io.mainstay.transactions.api.TransactionOutcome.NotFound;
import io.mainstay.transactions.api.TransactionOutcome.Reason;
import io.mainstay.transactions.api.TransactionOutcome.Rejected;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.command.GlobalTransactionCommand.Abort;
import io.mainstay.transactions.command.GlobalTransactionCommand.AddBranch;
import io.mainstay.transactions.command.GlobalTransactionCommand.Finish;
import io.mainstay.transactions.command.GlobalTransactionCommand.Operate;
import io.mainstay.transactions.command.GlobalTransactionCommand.Prepare;
import io.mainstay.transactions.command.GlobalTransactionCommand.Register;
import io.mainstay.transactions.command.GlobalTransactionCommand.ReportSaga;
import io.mainstay.transactions.command.GlobalTransactionCommand.Submit;
import io.mainstay.transactions.command.GlobalTransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.GlobalTransactionCommand.UpdateBranch;
import io.mainstay.transactions.command.TransactionCommandCodec;
import io.mainstay.transactions.state.TransactionMachine;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// Runs the global transactions of all namespaces on this node. Its gids are [QualifiedName]s;
/// [NamespaceCoordinator] translates for clients, and its interface describes the methods.
///
/// ```
/// command → raft group of the gid → TransactionMachine → InFlightBranchCalls → BranchCaller
///                   ▲──────────── call results, proposed as commands ◄──────────────┘
/// ```
/// Writes and [#read] work on any node. [#find], [#list], [#await] and [#stats] see only the local
/// replicas.
///
/// Created before the raft groups. Call [#start] once they run, and [#onHeadsReady] once the heads
/// have started.
final class TransactionService {

    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);
    private static final Duration PURGE_INTERVAL = Duration.ofSeconds(1);

    private final Platform platform;
    private final Supplier<SlotMap> slots;
    private final TransactionConfig config;
    private final BranchCallerRegistry callers = new BranchCallerRegistry();
    private final ReplicatedService<TransactionMachine, TransactionOutcome> service;
    private final Map<Integer, TransactionGroup> groups;
    private final TransactionWaiters waiters;
    private final TransactionStatsCache statsCache;
    private final GroupAffinity affinity;
    private final JobService jobs;
    private final MessageTopicService topics = new MessageTopicService(callers);
    private final DiscrepancyStore discrepancyStore = new DiscrepancyStore();
    private final IntSupplier formatLevel;
    private volatile NamespaceQuota quota = NamespaceQuota.Lookup.NONE.of("transactions");
    private volatile @Nullable SnowflakeIds idGenerator;
    private volatile boolean paused;

    /// @param slots maps the gid of a new transaction to its raft group
    /// @param formatLevel the level that the cluster writes
    TransactionService(
            Platform platform,
            Supplier<SlotMap> slots,
            IntSupplier formatLevel,
            TransactionConfig config) {
        this.formatLevel = formatLevel;
        this.platform = platform;
        this.slots = slots;
        this.jobs = new JobService(this, platform.clock());
        this.service = TransactionGroup.newService(GroupInfo::isData, this::onChange);
        this.groups = service.perReplica(replica -> new TransactionGroup(replica, callers));
        this.affinity = new GroupAffinity(slots, groups);
        this.config = config;
        this.waiters = new TransactionWaiters(platform.clock(), this::lookUp);
        this.statsCache = new TransactionStatsCache(platform.clock(), groups.values());
    }

    /// Returns the services of transactions, jobs, message topics and discrepancies.
    List<ReplicatedService<?, ?>> services() {
        return List.of(jobs.service(), topics.service(), discrepancyStore.service(), service);
    }

    private void onChange(GlobalTransaction transaction) {
        statsCache.onChange(transaction);
        waiters.onChange(transaction);
    }

    /// Stops calls to branches, jobs and timeouts for the life of this process. The calls stay due
    /// in the log, so the next start without a pause makes them. Call before [#start].
    void pauseOutgoingCalls() {
        paused = true;
        callers.pause();
    }

    /// Starts the periodic work. Call after the [#services] have started.
    void start(ServiceRuntime runtime, int nodeId, NamespaceQuota.Lookup quotas) {
        quota = quotas.of("transactions");
        jobs.setQuota(quotas.of("jobs"));
        idGenerator = new SnowflakeIds(platform.clock()::wallMs, nodeId);
        runtime.every(TICK_INTERVAL, this::tick);
        runtime.every(PURGE_INTERVAL, this::purgeEnded);
    }

    /// Resumes the pending branch calls, timers and jobs. Call after the heads have registered their
    /// branch callers. Commands such as `restore` open the data without heads, and never call it.
    void onHeadsReady() {
        service.onReplica(
                replica -> {
                    TransactionGroup group =
                            Check.present(
                                    groups.get(replica.id()), "the transactions of a replica");
                    group.resumeCalls();
                    if (!paused) {
                        group.startTimers(platform.clock());
                    }
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
        if (!paused) {
            jobs.startFiring();
        }
    }

    private void tick() {
        affinity.rotate();
        waiters.tick();
    }

    private void purgeEnded() {
        long retained = groups.values().stream().mapToLong(TransactionGroup::retainedCount).sum();
        // Allow 10 % above the limit, so that not every ended transaction causes a purge command.
        double retainedFraction =
                retained > config.maxRetained() * 1.1
                        ? config.maxRetained() / (double) retained
                        : 1;
        groups.values().forEach(group -> group.purgeEnded(retainedFraction, config.retentionMs()));
    }

    String newGid() {
        return newGid(this::newCandidateGid);
    }

    String newCandidateGid() {
        return GidGenerator.next(platform.clock().wallMs());
    }

    String newGid(Supplier<String> candidates) {
        return affinity.pickGid(candidates);
    }

    String newGid(String prefix, long first) {
        return affinity.pickGid(prefix, first);
    }

    long newNumbers(int count) {
        return Check.present(idGenerator, "the id generator of a started node").next(count);
    }

    boolean isFinalized() {
        return formatLevel.getAsInt() >= FormatLevel.V0_3;
    }

    void enableEventLoopBatching(Executor endOfIteration) {
        groups.values().stream()
                .findFirst()
                .ifPresent(group -> group.enableEventLoopBatching(endOfIteration));
    }

    TransactionPolicy defaultPolicy() {
        return config.defaultPolicy();
    }

    void registerCaller(String scheme, BranchCaller caller) {
        callers.register(scheme, caller);
    }

    void prepare(TransactionDraft draft, Consumer<TransactionOutcome> done) {
        prepare(groupOf(draft.gid()), draft, done);
    }

    void prepareNew(TransactionDraft draft, Consumer<TransactionOutcome> done) {
        prepare(slotGroup(draft.gid()), draft, done);
    }

    private void prepare(int group, TransactionDraft draft, Consumer<TransactionOutcome> done) {
        resolve(
                draft,
                expanded -> begin(group, expanded, new Prepare(expanded), false, done),
                done);
    }

    void submit(TransactionDraft draft, SubmitOptions options, Consumer<TransactionOutcome> done) {
        // A saga is never prepared.
        if (draft.mode() == TransactionMode.SAGA || !options.setsAnyOf(draft.policy())) {
            submit(draft, Submit::new, done);
        } else if (isFinalized()) {
            submit(draft, expanded -> new SubmitWithOptions(expanded, options), done);
        } else {
            read(draft.gid(), found -> submitAtLevel4(draft, options, found, done));
        }
    }

    /// Rejects options that [Submit] would ignore.
    private void submitAtLevel4(
            TransactionDraft draft,
            SubmitOptions options,
            TransactionOutcome found,
            Consumer<TransactionOutcome> done) {
        if (found instanceof Rejected) {
            done.accept(found);
        } else if (found instanceof Done(var current)
                && current.status() == TransactionStatus.PREPARED
                && !options.merge(current.policy(), draft.policy(), 0).equals(current.policy())) {
            done.accept(
                    new Rejected(
                            Reason.INVALID,
                            "A delay, headers, request timeout or retry interval that differ from those of the prepare need format level 5: upgrade all nodes, then run 'mainstay cluster finalize'. The transaction stays prepared."));
        } else {
            submit(draft, Submit::new, done);
        }
    }

    private void submit(
            TransactionDraft draft,
            Function<TransactionDraft, GlobalTransactionCommand> command,
            Consumer<TransactionOutcome> done) {
        boolean ending = draft.mode().hasRegisteredBranches();
        resolve(
                draft,
                expanded ->
                        begin(
                                groupOf(expanded.gid()),
                                expanded,
                                command.apply(expanded),
                                ending,
                                done),
                done);
    }

    /// Expands the topics of a new message. An existing message keeps its subscribers, even if the
    /// topic has changed since.
    private void resolve(
            TransactionDraft draft,
            Consumer<TransactionDraft> onResolved,
            Consumer<TransactionOutcome> onRejected) {
        if (!MessageTopicService.hasTopics(draft)) {
            onResolved.accept(draft);
            return;
        }
        read(
                draft.gid(),
                found -> {
                    if (found instanceof NotFound) {
                        topics.resolve(draft, onResolved, onRejected);
                    } else if (found instanceof Done) {
                        onResolved.accept(draft.withBranches(List.of()));
                    } else {
                        onRejected.accept(found);
                    }
                });
    }

    private void begin(
            int group,
            TransactionDraft draft,
            GlobalTransactionCommand command,
            boolean ending,
            Consumer<TransactionOutcome> done) {
        Optional<String> problem = TransactionValidator.validate(draft, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected(Reason.INVALID, problem.get()));
        } else if (!ending && statsCache.openBytes() > config.maxOpenBytes()) {
            done.accept(openBytesExceeded());
        } else if (!ending && exceedsQuota(draft.gid())) {
            String namespace = QualifiedName.namespaceOf(draft.gid());
            done.accept(new Rejected(Reason.LIMIT, quota.exceededMessage(namespace)));
        } else {
            propose(group, command, ending, done);
        }
    }

    /// Returns whether this gid would be a new transaction beyond the quota of its namespace.
    private boolean exceedsQuota(String gid) {
        String namespace = QualifiedName.namespaceOf(gid);
        long limit = quota.limit(namespace);
        return limit != NamespaceQuota.UNLIMITED
                && openCount(namespace) >= limit
                && lookUp(gid) == null;
    }

    long openCount(String namespace) {
        return groups.values().stream().mapToLong(group -> group.view().openCount(namespace)).sum();
    }

    private Rejected openBytesExceeded() {
        return new Rejected(
                Reason.LIMIT,
                "Transaction rejected: open transactions use %,d bytes, above the limit of %,d."
                        .formatted(statsCache.openBytes(), config.maxOpenBytes()));
    }

    void abort(String gid, String reason, Consumer<TransactionOutcome> done) {
        propose(gid, new Abort(gid, reason), true, done);
    }

    void finish(String gid, boolean succeeded, String result, Consumer<TransactionOutcome> done) {
        if (result.length() > TransactionLimits.MAX_RESULT_LENGTH) {
            done.accept(
                    new Rejected(
                            Reason.INVALID,
                            "Workflow result is too long: %,d characters, above the limit of %,d."
                                    .formatted(
                                            result.length(), TransactionLimits.MAX_RESULT_LENGTH)));
        } else {
            propose(gid, new Finish(gid, succeeded, result), true, done);
        }
    }

    JobService jobs() {
        return jobs;
    }

    MessageTopicService topics() {
        return topics;
    }

    DiscrepancyStore discrepancyStore() {
        return discrepancyStore;
    }

    /// Returns an error message if the draft is invalid, regardless of the current state.
    Optional<String> validate(TransactionDraft draft) {
        return TransactionValidator.validate(draft, callers);
    }

    void register(String gid, TransactionBranch branch, Consumer<TransactionOutcome> done) {
        Optional<String> problem = TransactionValidator.validate(branch, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected(Reason.INVALID, problem.get()));
        } else {
            propose(gid, new Register(gid, branch), false, done);
        }
    }

    void addBranch(String gid, TransactionBranch branch, Consumer<TransactionOutcome> done) {
        if (!isFinalized()) {
            register(gid, branch, done);
            return;
        }
        Optional<String> problem = TransactionValidator.validate(branch, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected(Reason.INVALID, problem.get()));
        } else {
            proposeGrowth(gid, new AddBranch(gid, branch), done);
        }
    }

    void updateBranch(String gid, String id, String payload, Consumer<TransactionOutcome> done) {
        proposeGrowth(gid, new UpdateBranch(gid, id, payload), done);
    }

    private void proposeGrowth(
            String gid, GlobalTransactionCommand command, Consumer<TransactionOutcome> done) {
        if (statsCache.openBytes() > config.maxOpenBytes()) {
            done.accept(openBytesExceeded());
        } else {
            propose(gid, command, false, done);
        }
    }

    void reportSaga(
            String gid,
            TransactionStatus status,
            String reason,
            Consumer<TransactionOutcome> done) {
        propose(gid, new ReportSaga(gid, status, reason), true, done);
    }

    void read(String gid, Consumer<TransactionOutcome> done) {
        service.read(
                groupOf(gid),
                TransactionQueries.FIND,
                gid,
                result -> done.accept(TransactionGroup.outcomeOf(result)));
    }

    /// Selects the transactions that may still roll back, from all raft groups.
    void findNeedingLocks(List<String> gids, Consumer<Result<Set<String>>> done) {
        service.readAll(
                TransactionQueries.NEEDING_LOCKS,
                gids,
                result ->
                        done.accept(
                                result.map(
                                        found ->
                                                found.stream()
                                                        .flatMap(List::stream)
                                                        .collect(Collectors.toSet()))));
    }

    void operate(String gid, OperatorRequest request, Consumer<TransactionOutcome> done) {
        GlobalTransaction found = lookUp(gid);
        Optional<String> problem =
                found == null
                        ? Optional.empty()
                        : TransactionValidator.validate(request, found.auditEntries().size());
        if (problem.isPresent()) {
            done.accept(new Rejected(Reason.INVALID, problem.get()));
        } else {
            propose(gid, new Operate(gid, request), true, done);
        }
    }

    private void propose(
            String gid,
            GlobalTransactionCommand command,
            boolean ending,
            Consumer<TransactionOutcome> done) {
        if (TransactionLimits.isValidGid(QualifiedName.nameOf(gid))) {
            propose(groupOf(gid), command, ending, done);
        } else {
            done.accept(new Rejected(Reason.INVALID, TransactionValidator.INVALID_GID_MESSAGE));
        }
    }

    private void propose(
            int group,
            GlobalTransactionCommand command,
            boolean ending,
            Consumer<TransactionOutcome> done) {
        int level = TransactionCommandCodec.level(command);
        if (level >= FormatLevel.V0_3 && !isFinalized()) {
            // The raft group would reject it too, but with all other commands of its proposal.
            done.accept(
                    new Rejected(
                            Reason.INVALID,
                            "This operation requires format level 5: upgrade all nodes, then run 'mainstay cluster finalize'."));
            return;
        }
        ByteBuffer bytes = TransactionCommandCodec.encode(command);
        if (bytes.remaining() > TransactionLimits.MAX_BYTES) {
            done.accept(
                    new Rejected(
                            Reason.INVALID,
                            "Transaction is too large: %,d bytes including payloads, above the limit of %,d."
                                    .formatted(bytes.remaining(), TransactionLimits.MAX_BYTES)));
            return;
        }
        service.write(
                group,
                new EncodedCommand(level, bytes, ending),
                result -> done.accept(TransactionGroup.outcomeOf(result)));
    }

    private int slotGroup(String gid) {
        return slots.get().groupOf("", gid);
    }

    /// Finds the transaction's raft group. An existing transaction stays in its group when slots
    /// move.
    private int groupOf(String gid) {
        int bySlot = slotGroup(gid);
        TransactionGroup usual = groups.get(bySlot);
        if (usual != null && usual.view().find(gid) != null) {
            return bySlot;
        }
        for (var replica : service.locals()) {
            if (replica.machine().view().find(gid) != null) {
                return replica.id();
            }
        }
        return bySlot;
    }

    private @Nullable GlobalTransaction lookUp(String gid) {
        TransactionGroup bySlot = groups.get(slots.get().groupOf("", gid));
        GlobalTransaction found = bySlot == null ? null : bySlot.view().find(gid);
        for (var others = groups.values().iterator(); found == null && others.hasNext(); ) {
            found = others.next().view().find(gid);
        }
        return found;
    }

    boolean hasAllReplicas() {
        return service.hostsAllDataGroups();
    }

    Optional<GlobalTransaction> find(String gid) {
        return Optional.ofNullable(lookUp(gid));
    }

    List<GlobalTransaction> list(Predicate<GlobalTransaction> filter, Position before, int max) {
        Comparator<GlobalTransaction> newestFirst =
                Comparator.comparingLong(GlobalTransaction::createdMs)
                        .reversed()
                        .thenComparing(GlobalTransaction::gid);
        // A bounded heap with the oldest match on top, so that a newer match can evict it.
        PriorityQueue<GlobalTransaction> found = new PriorityQueue<>(newestFirst.reversed());
        for (TransactionGroup group : groups.values()) {
            for (GlobalTransaction each : group.view().all()) {
                if (before.isBefore(each) && filter.test(each)) {
                    found.add(each);
                    if (found.size() > max) {
                        found.remove();
                    }
                }
            }
        }
        return found.stream().sorted(newestFirst).toList();
    }

    Stats stats() {
        return statsCache.stats();
    }

    void reconcile(
            String namespace,
            ReconciliationReport report,
            Consumer<List<TransactionDiscrepancy>> done) {
        List<GlobalTransaction> all = new ArrayList<>();
        groups.values().forEach(group -> all.addAll(group.view().all()));
        // Transactions above the retention limits are purged periodically.
        boolean isComplete =
                service.hostsAllDataGroups()
                        && all.size() < config.maxRetained() * 9L / 10
                        && report.windowMs() < config.retentionMs() / 2;
        List<TransactionDiscrepancy> found =
                TransactionReconciler.reconcile(
                        report,
                        new TransactionReconciler.LogView(
                                all.stream()
                                        .filter(each -> QualifiedName.isIn(namespace, each.gid()))
                                        .map(NamespaceCoordinator::toClient)
                                        .toList(),
                                gid -> lookUp(StoredNames.of(namespace, gid)),
                                isComplete,
                                platform.clock().wallMs()));
        if (hasAllReplicas()) {
            discrepancyStore.replace(
                    StoredNames.of(namespace, report.service()), found, () -> done.accept(found));
        } else {
            // A partial comparison must not erase what a complete one has found.
            done.accept(found);
        }
    }

    void await(String gid, Duration max, Consumer<Optional<GlobalTransaction>> done) {
        waiters.add(gid, max, done);
    }
}
