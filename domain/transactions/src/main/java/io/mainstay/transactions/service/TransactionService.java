package io.mainstay.transactions.service;

import io.mainstay.common.Check;
import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Threads;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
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

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Implements [GlobalTransactionCoordinator] on this node.
///
/// ```
/// command → raft group of the gid → TransactionMachine → InFlightBranchCalls → BranchCaller
///                   ▲──────────── call results, proposed as commands ◄──────────────┘
/// ```
/// Created before the raft groups, which call [#machineFor]. Call [#start] once they run, and
/// [#onHeadsReady] once the heads have started.
public final class TransactionService implements GlobalTransactionCoordinator, AutoCloseable {

    private static final Duration TICK_INTERVAL = Duration.ofMillis(100);
    private static final Duration PURGE_INTERVAL = Duration.ofSeconds(1);

    private final Platform platform;
    private final Supplier<SlotMap> slots;
    private final TransactionConfig config;
    private final BranchCallerRegistry callers = new BranchCallerRegistry();
    private final Map<Integer, TransactionGroup> groups = new ConcurrentSkipListMap<>();
    private final TransactionWaiters waiters;
    private final TransactionStatsCache statsCache;
    private final List<Threads.Handle> running = new ArrayList<>();
    private final GroupAffinity affinity;
    private final JobService jobs = new JobService(this);
    private final MessageTopicService topics = new MessageTopicService(callers);
    private final DiscrepancyStore discrepancyStore = new DiscrepancyStore();
    private final IntSupplier formatLevel;
    private volatile @Nullable SnowflakeIds idGenerator;
    private volatile boolean paused;
    private volatile boolean areHeadsReady;

    /// @param slots maps the gid of a new transaction to its raft group
    /// @param formatLevel the level that the cluster writes
    public TransactionService(
            Platform platform,
            Supplier<SlotMap> slots,
            IntSupplier formatLevel,
            TransactionConfig config) {
        this.formatLevel = formatLevel;
        this.platform = platform;
        this.slots = slots;
        this.affinity = new GroupAffinity(slots, groups);
        this.config = config;
        this.waiters = new TransactionWaiters(platform.clock(), this::lookUp);
        this.statsCache = new TransactionStatsCache(platform.clock(), groups.values());
    }

    /// Returns the state machine for a data raft group.
    public StateMachine<?, ?> machineFor(GroupInfo group) {
        return groups.computeIfAbsent(group.id(), _ -> createGroup()).machine();
    }

    private TransactionGroup createGroup() {
        TransactionGroup group = new TransactionGroup(callers);
        group.view().onChange(statsCache::onChange);
        group.view().onChange(waiters::onChange);
        return group;
    }

    /// Stops calls to branches, jobs and timeouts for the life of this process. The calls stay due
    /// in the log, so the next start without a pause makes them. Call before [#start].
    void pauseOutgoingCalls() {
        paused = true;
        callers.pause();
    }

    boolean isPaused() {
        return paused;
    }

    /// Starts accepting changes. Call after the raft groups have started.
    public void start(RaftGroups raftGroups) {
        idGenerator = new SnowflakeIds(platform.clock()::wallMs, raftGroups.nodeId());
        for (RaftGroup group : raftGroups.hosted(GroupKind.DATA)) {
            groupById(group.id()).start(group, platform.clock());
        }
        Threads threads = platform.threads();
        running.add(threads.every("mainstay-transactions", TICK_INTERVAL, this::tick));
        running.add(threads.every("mainstay-history", PURGE_INTERVAL, this::purgeEnded));
    }

    /// Resumes the pending branch calls. Call after the heads have registered their branch callers.
    public void onHeadsReady() {
        groups.values().forEach(TransactionGroup::resumeCalls);
        areHeadsReady = true;
    }

    private void tick() {
        affinity.rotate();
        // Commands such as `restore` open the data without heads, and must not fire timers.
        if (areHeadsReady && !paused) {
            groups.values().forEach(TransactionGroup::tick);
        }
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

    private TransactionGroup groupById(int group) {
        return Check.present(
                groups.get(group), "Raft group %d has no transaction state machine", group);
    }

    @Override
    public String newGid() {
        return newGid(() -> GidGenerator.next(platform.clock().wallMs()));
    }

    @Override
    public String newGid(Supplier<String> candidates) {
        return affinity.pickGid(candidates);
    }

    @Override
    public String newGid(String prefix, long first) {
        return affinity.pickGid(prefix, first);
    }

    @Override
    public long newNumbers(int count) {
        return Check.present(idGenerator, "the id generator of a started node").next(count);
    }

    @Override
    public boolean isFinalized() {
        return formatLevel.getAsInt() >= FormatLevel.V0_3;
    }

    @Override
    public void enableEventLoopBatching(Executor endOfIteration) {
        groups.values().stream()
                .findFirst()
                .ifPresent(group -> group.enableEventLoopBatching(endOfIteration));
    }

    @Override
    public TransactionPolicy defaultPolicy() {
        return config.defaultPolicy();
    }

    @Override
    public void registerCaller(String scheme, BranchCaller caller) {
        callers.register(scheme, caller);
    }

    @Override
    public void prepare(TransactionDraft draft, Consumer<TransactionOutcome> done) {
        prepare(groupOf(draft.gid()), draft, done);
    }

    @Override
    public void prepareNew(TransactionDraft draft, Consumer<TransactionOutcome> done) {
        prepare(slotGroup(draft.gid()), draft, done);
    }

    private void prepare(
            TransactionGroup group, TransactionDraft draft, Consumer<TransactionOutcome> done) {
        resolve(
                draft,
                expanded -> begin(group, expanded, new Prepare(expanded), false, done),
                done);
    }

    @Override
    public void submit(
            TransactionDraft draft, SubmitOptions options, Consumer<TransactionOutcome> done) {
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
        groupOf(draft.gid())
                .read(
                        () -> {
                            if (lookUp(draft.gid()) == null) {
                                topics.resolve(draft, onResolved, onRejected);
                            } else {
                                onResolved.accept(draft.withBranches(List.of()));
                            }
                        },
                        onRejected);
    }

    private void begin(
            TransactionGroup group,
            TransactionDraft draft,
            GlobalTransactionCommand command,
            boolean ending,
            Consumer<TransactionOutcome> done) {
        Optional<String> problem = TransactionValidator.validate(draft, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected(Reason.INVALID, problem.get()));
        } else if (!ending && statsCache.openBytes() > config.maxOpenBytes()) {
            done.accept(openBytesExceeded());
        } else {
            propose(group, command, ending, done);
        }
    }

    private Rejected openBytesExceeded() {
        return new Rejected(
                Reason.LIMIT,
                "Transaction rejected: open transactions use %,d bytes, above the limit of %,d."
                        .formatted(statsCache.openBytes(), config.maxOpenBytes()));
    }

    @Override
    public void abort(String gid, String reason, Consumer<TransactionOutcome> done) {
        propose(gid, new Abort(gid, reason), true, done);
    }

    @Override
    public void finish(
            String gid, boolean succeeded, String result, Consumer<TransactionOutcome> done) {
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

    @Override
    public JobService jobs() {
        return jobs;
    }

    @Override
    public MessageTopicService topics() {
        return topics;
    }

    DiscrepancyStore discrepancyStore() {
        return discrepancyStore;
    }

    /// Returns an error message if the draft is invalid, regardless of the current state.
    Optional<String> validate(TransactionDraft draft) {
        return TransactionValidator.validate(draft, callers);
    }

    @Override
    public void register(String gid, TransactionBranch branch, Consumer<TransactionOutcome> done) {
        Optional<String> problem = TransactionValidator.validate(branch, callers);
        if (problem.isPresent()) {
            done.accept(new Rejected(Reason.INVALID, problem.get()));
        } else {
            propose(gid, new Register(gid, branch), false, done);
        }
    }

    @Override
    public void addBranch(String gid, TransactionBranch branch, Consumer<TransactionOutcome> done) {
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

    @Override
    public void updateBranch(
            String gid, String id, String payload, Consumer<TransactionOutcome> done) {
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

    @Override
    public void reportSaga(
            String gid,
            TransactionStatus status,
            String reason,
            Consumer<TransactionOutcome> done) {
        propose(gid, new ReportSaga(gid, status, reason), true, done);
    }

    @Override
    public void read(String gid, Consumer<TransactionOutcome> done) {
        groupOf(gid)
                .read(
                        () -> {
                            GlobalTransaction found = lookUp(gid);
                            done.accept(found == null ? new NotFound() : new Done(found));
                        },
                        done);
    }

    @Override
    public void operate(String gid, OperatorRequest request, Consumer<TransactionOutcome> done) {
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
        if (TransactionLimits.isValidGid(gid)) {
            propose(groupOf(gid), command, ending, done);
        } else {
            done.accept(new Rejected(Reason.INVALID, TransactionValidator.INVALID_GID_MESSAGE));
        }
    }

    private void propose(
            TransactionGroup group,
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
        group.submit(level, bytes, ending, done);
    }

    private TransactionGroup slotGroup(String gid) {
        return groupById(slots.get().groupOf("", gid));
    }

    /// Finds the transaction's raft group. An existing transaction stays in its group when slots
    /// move.
    private TransactionGroup groupOf(String gid) {
        TransactionGroup bySlot = slotGroup(gid);
        if (bySlot.view().find(gid) != null) {
            return bySlot;
        }
        for (TransactionGroup group : groups.values()) {
            if (group.view().find(gid) != null) {
                return group;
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

    @Override
    public Optional<GlobalTransaction> find(String gid) {
        return Optional.ofNullable(lookUp(gid));
    }

    @Override
    public List<GlobalTransaction> list(
            Predicate<GlobalTransaction> filter, Position before, int max) {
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

    @Override
    public Stats stats() {
        return statsCache.stats();
    }

    @Override
    public void reconcile(
            ReconciliationReport report, Consumer<List<TransactionDiscrepancy>> done) {
        List<GlobalTransaction> all = new ArrayList<>();
        groups.values().forEach(group -> all.addAll(group.view().all()));
        // Transactions above the retention limits are purged periodically.
        boolean isComplete =
                all.size() < config.maxRetained() * 9L / 10
                        && report.windowMs() < config.retentionMs() / 2;
        List<TransactionDiscrepancy> found =
                TransactionReconciler.reconcile(
                        report,
                        new TransactionReconciler.LogView(
                                all, this::lookUp, isComplete, platform.clock().wallMs()));
        discrepancyStore.replace(report.service(), found, () -> done.accept(found));
    }

    @Override
    public List<TransactionDiscrepancy> discrepancies() {
        return discrepancyStore.all();
    }

    @Override
    public void await(String gid, Duration max, Consumer<Optional<GlobalTransaction>> done) {
        waiters.add(gid, max, done);
    }

    /// Stops the background threads. Calls in flight are repeated after the next start.
    @Override
    public void close() {
        running.forEach(Threads.Handle::close);
    }
}
