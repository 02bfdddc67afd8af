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
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.Discrepancy;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.Report;
import io.mainstay.transactions.api.Status;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.Terms;
import io.mainstay.transactions.api.TransactionLimits;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.TransactionOutcome.Done;
import io.mainstay.transactions.api.TransactionOutcome.NotFound;
import io.mainstay.transactions.api.TransactionOutcome.Reason;
import io.mainstay.transactions.api.TransactionOutcome.Refused;
import io.mainstay.transactions.api.Transactions;
import io.mainstay.transactions.command.TransactionCommand;
import io.mainstay.transactions.command.TransactionCommand.Abort;
import io.mainstay.transactions.command.TransactionCommand.AddBranch;
import io.mainstay.transactions.command.TransactionCommand.Finish;
import io.mainstay.transactions.command.TransactionCommand.Operate;
import io.mainstay.transactions.command.TransactionCommand.Prepare;
import io.mainstay.transactions.command.TransactionCommand.Register;
import io.mainstay.transactions.command.TransactionCommand.ReportSaga;
import io.mainstay.transactions.command.TransactionCommand.Submit;
import io.mainstay.transactions.command.TransactionCommand.SubmitWithOptions;
import io.mainstay.transactions.command.TransactionCommand.UpdateBranch;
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

/// The transactions of this node.
///
/// ```
/// change → raft group of the gid → TransactionMachine → calls that it asks for → BranchCalls → BranchCaller
///                    ▲──────────────────── their answers, which are changes ◄───────┘
/// ```
/// Made before the raft groups, which ask for [#machineFor]; [#start] when they run; [#opened] when heads are there.
public final class TransactionService implements Transactions, AutoCloseable {

    private static final Duration TICK = Duration.ofMillis(100);
    private static final Duration TIDY = Duration.ofSeconds(1);

    private final Platform platform;
    private final Supplier<SlotMap> slots;
    private final TransactionConfig config;
    private final Callers callers = new Callers();
    private final Map<Integer, TransactionGroup> groups = new ConcurrentSkipListMap<>();
    private final Waiting waiting;
    private final Counts counts;
    private final List<Threads.Handle> running = new ArrayList<>();
    private final Home home;
    private final JobService jobs = new JobService(this);
    private final TopicService topics = new TopicService(callers);
    private final Findings findings = new Findings();
    private final IntSupplier formatLevel;
    private volatile @Nullable SnowflakeIds numbers;
    private volatile boolean paused;
    private volatile boolean opened;

    /// @param slots which raft group a new transaction is put into
    /// @param formatLevel the level that the cluster writes
    public TransactionService(
            Platform platform,
            Supplier<SlotMap> slots,
            IntSupplier formatLevel,
            TransactionConfig config) {
        this.formatLevel = formatLevel;
        this.platform = platform;
        this.slots = slots;
        this.home = new Home(slots, groups);
        this.config = config;
        this.waiting = new Waiting(platform.clock(), this::lookUp);
        this.counts = new Counts(platform.clock(), groups.values());
    }

    /// The state machine of a group of the kind `QUEUES`.
    public StateMachine<?, ?> machineFor(GroupInfo group) {
        return groups.computeIfAbsent(group.id(), _ -> made()).machine();
    }

    private TransactionGroup made() {
        TransactionGroup group = new TransactionGroup(callers);
        group.view().onChange(counts::changed);
        group.view().onChange(waiting::changed);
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

    /// Begins to take changes. Call when the raft groups are started.
    public void start(RaftGroups raftGroups) {
        numbers = new SnowflakeIds(platform.clock()::wallMs, raftGroups.nodeId());
        for (RaftGroup group : raftGroups.hosted(GroupKind.QUEUES)) {
            of(group.id()).start(group, platform.clock());
        }
        Threads threads = platform.threads();
        running.add(threads.every("mainstay-transactions", TICK, this::tick));
        running.add(threads.every("mainstay-history", TIDY, this::tidy));
    }

    /// Heads have said which branches they call: goes on with what was under way.
    public void opened() {
        groups.values().forEach(TransactionGroup::opened);
        opened = true;
    }

    private void tick() {
        home.move();
        // Commands such as `restore` open the data without heads, and must not fire timers.
        if (opened && !paused) {
            groups.values().forEach(TransactionGroup::tick);
        }
        waiting.tick();
    }

    private void tidy() {
        long kept = groups.values().stream().mapToLong(TransactionGroup::kept).sum();
        // A tenth more, so that it is no change for each transaction.
        double share = kept > config.keep() * 1.1 ? config.keep() / (double) kept : 1;
        groups.values().forEach(group -> group.tidy(share, config.keepMs()));
    }

    private TransactionGroup of(int group) {
        return Check.present(groups.get(group), "no transactions in %d", group);
    }

    @Override
    public String newGid() {
        return newGid(() -> Gids.next(platform.clock().wallMs()));
    }

    @Override
    public String newGid(Supplier<String> names) {
        return home.name(names);
    }

    @Override
    public String newGid(String prefix, long first) {
        return home.name(prefix, first);
    }

    @Override
    public long newNumbers(int count) {
        return Check.present(numbers, "the id generator of a started node").next(count);
    }

    @Override
    public boolean isFinalized() {
        return formatLevel.getAsInt() >= FormatLevel.V0_3;
    }

    @Override
    public void changesInTurns(Executor endOfTurn) {
        groups.values().stream().findFirst().ifPresent(group -> group.changesInTurns(endOfTurn));
    }

    @Override
    public Terms usualTerms() {
        return config.usual();
    }

    @Override
    public void serve(String scheme, BranchCaller caller) {
        callers.put(scheme, caller);
    }

    @Override
    public void prepare(Draft draft, Consumer<TransactionOutcome> done) {
        prepare(groupOf(draft.gid()), draft, done);
    }

    @Override
    public void prepareNew(Draft draft, Consumer<TransactionOutcome> done) {
        prepare(usualGroup(draft.gid()), draft, done);
    }

    private void prepare(TransactionGroup group, Draft draft, Consumer<TransactionOutcome> done) {
        resolve(draft, whole -> begin(group, whole, new Prepare(whole), false, done), done);
    }

    @Override
    public void submit(Draft draft, SubmitOptions options, Consumer<TransactionOutcome> done) {
        // A saga is never prepared.
        if (draft.mode() == Mode.SAGA || !options.setsAnyOf(draft.terms())) {
            submit(draft, Submit::new, done);
        } else if (isFinalized()) {
            submit(draft, whole -> new SubmitWithOptions(whole, options), done);
        } else {
            read(draft.gid(), found -> submitAtLevel4(draft, options, found, done));
        }
    }

    /// Rejects options that [Submit] would ignore.
    private void submitAtLevel4(
            Draft draft,
            SubmitOptions options,
            TransactionOutcome found,
            Consumer<TransactionOutcome> done) {
        if (found instanceof Refused) {
            done.accept(found);
        } else if (found instanceof Done(var now)
                && now.status() == Status.PREPARED
                && !options.merge(now.terms(), draft.terms(), 0).equals(now.terms())) {
            done.accept(
                    new Refused(
                            Reason.INVALID,
                            "A delay, headers, request timeout or retry interval that differ from those of the prepare need format level 5: upgrade all nodes, then run 'mainstay cluster finalize'. The transaction stays prepared."));
        } else {
            submit(draft, Submit::new, done);
        }
    }

    private void submit(
            Draft draft,
            Function<Draft, TransactionCommand> command,
            Consumer<TransactionOutcome> done) {
        boolean ending = draft.mode().isRegistered();
        resolve(
                draft,
                whole -> begin(groupOf(whole.gid()), whole, command.apply(whole), ending, done),
                done);
    }

    /// A message that is there already has its subscribers, whatever became of the topic since.
    private void resolve(
            Draft draft, Consumer<Draft> resolved, Consumer<TransactionOutcome> refused) {
        if (!TopicService.hasTopics(draft)) {
            resolved.accept(draft);
            return;
        }
        groupOf(draft.gid())
                .read(
                        () -> {
                            if (lookUp(draft.gid()) == null) {
                                topics.resolve(draft, resolved, refused);
                            } else {
                                resolved.accept(draft.withBranches(List.of()));
                            }
                        },
                        refused);
    }

    private void begin(
            TransactionGroup group,
            Draft draft,
            TransactionCommand command,
            boolean ending,
            Consumer<TransactionOutcome> done) {
        Optional<String> objection = Drafts.objection(draft, callers);
        if (objection.isPresent()) {
            done.accept(new Refused(Reason.INVALID, objection.get()));
        } else if (!ending && counts.openBytes() > config.openBytes()) {
            done.accept(openBytesExceeded());
        } else {
            propose(group, command, ending, done);
        }
    }

    private Refused openBytesExceeded() {
        return new Refused(
                Reason.LIMIT,
                "Transactions of %,d bytes are under way; at most %,d are taken."
                        .formatted(counts.openBytes(), config.openBytes()));
    }

    @Override
    public void abort(String gid, String reason, Consumer<TransactionOutcome> done) {
        propose(gid, new Abort(gid, reason), true, done);
    }

    @Override
    public void finish(
            String gid, boolean succeeded, String result, Consumer<TransactionOutcome> done) {
        if (result.length() > TransactionLimits.RESULT_LENGTH) {
            done.accept(
                    new Refused(
                            Reason.INVALID,
                            "The result of a workflow has %,d characters; at most %,d are taken."
                                    .formatted(result.length(), TransactionLimits.RESULT_LENGTH)));
        } else {
            propose(gid, new Finish(gid, succeeded, result), true, done);
        }
    }

    @Override
    public JobService jobs() {
        return jobs;
    }

    @Override
    public TopicService topics() {
        return topics;
    }

    Findings findings() {
        return findings;
    }

    /// Why a transaction would be refused, whenever it came.
    Optional<String> objection(Draft draft) {
        return Drafts.objection(draft, callers);
    }

    @Override
    public void register(String gid, Branch branch, Consumer<TransactionOutcome> done) {
        Optional<String> objection = Drafts.objection(branch, callers);
        if (objection.isPresent()) {
            done.accept(new Refused(Reason.INVALID, objection.get()));
        } else {
            propose(gid, new Register(gid, branch), false, done);
        }
    }

    @Override
    public void addBranch(String gid, Branch branch, Consumer<TransactionOutcome> done) {
        if (!isFinalized()) {
            register(gid, branch, done);
            return;
        }
        Optional<String> objection = Drafts.objection(branch, callers);
        if (objection.isPresent()) {
            done.accept(new Refused(Reason.INVALID, objection.get()));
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
            String gid, TransactionCommand command, Consumer<TransactionOutcome> done) {
        if (counts.openBytes() > config.openBytes()) {
            done.accept(openBytesExceeded());
        } else {
            propose(gid, command, false, done);
        }
    }

    @Override
    public void reportSaga(
            String gid, Status status, String reason, Consumer<TransactionOutcome> done) {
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
    public void operate(String gid, Operation operation, Consumer<TransactionOutcome> done) {
        propose(gid, new Operate(gid, operation), true, done);
    }

    private void propose(
            String gid,
            TransactionCommand command,
            boolean ending,
            Consumer<TransactionOutcome> done) {
        if (TransactionLimits.isGid(gid)) {
            propose(groupOf(gid), command, ending, done);
        } else {
            done.accept(new Refused(Reason.INVALID, Drafts.GID_RULE));
        }
    }

    private void propose(
            TransactionGroup group,
            TransactionCommand command,
            boolean ending,
            Consumer<TransactionOutcome> done) {
        int level = TransactionCommandCodec.level(command);
        if (level >= FormatLevel.V0_3 && !isFinalized()) {
            // The raft group would reject it too, but with all other commands of its proposal.
            done.accept(
                    new Refused(
                            Reason.INVALID,
                            "This needs format level 5: upgrade all nodes, then run 'mainstay cluster finalize'."));
            return;
        }
        ByteBuffer bytes = TransactionCommandCodec.encode(command);
        if (bytes.remaining() > TransactionLimits.BYTES) {
            done.accept(
                    new Refused(
                            Reason.INVALID,
                            "The transaction has %,d bytes with its payloads; at most %,d are taken."
                                    .formatted(bytes.remaining(), TransactionLimits.BYTES)));
            return;
        }
        group.submit(level, bytes, ending, done);
    }

    private TransactionGroup usualGroup(String gid) {
        return of(slots.get().groupOf("", gid));
    }

    /// A transaction stays where it is when slots move.
    private TransactionGroup groupOf(String gid) {
        TransactionGroup usual = usualGroup(gid);
        if (usual.view().find(gid) != null) {
            return usual;
        }
        for (TransactionGroup group : groups.values()) {
            if (group.view().find(gid) != null) {
                return group;
            }
        }
        return usual;
    }

    private @Nullable GlobalTransaction lookUp(String gid) {
        TransactionGroup usual = groups.get(slots.get().groupOf("", gid));
        GlobalTransaction found = usual == null ? null : usual.view().find(gid);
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
            Predicate<GlobalTransaction> wanted, Position before, int most) {
        Comparator<GlobalTransaction> newestFirst =
                Comparator.comparingLong(GlobalTransaction::createdMs)
                        .reversed()
                        .thenComparing(GlobalTransaction::gid);
        // The last of those that are wanted is on top, for a better one to take its place.
        PriorityQueue<GlobalTransaction> found = new PriorityQueue<>(newestFirst.reversed());
        for (TransactionGroup group : groups.values()) {
            for (GlobalTransaction each : group.view().all()) {
                if (before.isBefore(each) && wanted.test(each)) {
                    found.add(each);
                    if (found.size() > most) {
                        found.remove();
                    }
                }
            }
        }
        return found.stream().sorted(newestFirst).toList();
    }

    @Override
    public Totals totals() {
        return counts.now();
    }

    @Override
    public void compare(Report report, Consumer<List<Discrepancy>> done) {
        List<GlobalTransaction> all = new ArrayList<>();
        groups.values().forEach(group -> all.addAll(group.view().all()));
        // Those above the limit are forgotten from time to time.
        boolean complete =
                all.size() < config.keep() * 9L / 10 && report.lastMs() < config.keepMs() / 2;
        List<Discrepancy> found =
                Reconciler.compare(
                        report,
                        new Reconciler.Log(all, this::lookUp, complete, platform.clock().wallMs()));
        findings.keep(report.service(), found, () -> done.accept(found));
    }

    @Override
    public List<Discrepancy> discrepancies() {
        return findings.open();
    }

    @Override
    public void await(String gid, Duration most, Consumer<Optional<GlobalTransaction>> done) {
        waiting.add(gid, most, done);
    }

    /// Ends its threads. Calls that are under way are made again after the next start.
    @Override
    public void close() {
        running.forEach(Threads.Handle::close);
    }
}
