package io.mainstay.kernel.archive;

import io.mainstay.kernel.archive.ArchivePoint.Base;
import io.mainstay.kernel.archive.ArchivePoint.Cut;
import io.mainstay.kernel.archive.ArchivePoint.LogObject;
import io.mainstay.kernel.archive.LogUploader.Range;
import io.mainstay.kernel.archive.LogUploader.Response;
import io.mainstay.platform.Clock;
import io.mainstay.platform.ObjectStore;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Writes the archive during one term in which this node leads `meta`, one step at a time.
/// Thread-safe.
///
/// ```
/// resume   reads the newest point, whose ends the logs continue
/// cut      all raft groups at one instant
/// upload   the nodes write their logs up to the cut, one object each per round
/// publish  writes the point, and lets all nodes release those logs; then the next cut
/// ```
/// A failure discards the cut, but not the uploads. If no replica can continue a log, or the newest
/// point is damaged or gone, the next point starts a new chain, which needs a new base.
final class ArchiveSession {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveSession.class);

    private static final long CUT_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();

    /// The time for which a restarting or lagging replica may still fill a gap.
    private static final long GAP_WAIT_NANOS = Duration.ofSeconds(10).toNanos();

    /// The wait for nodes that have the entries, but have not committed or synced them.
    private static final long STALL_TIMEOUT_NANOS = Duration.ofSeconds(30).toNanos();

    private interface Blocking<T> {
        T call() throws IOException;
    }

    private interface Continuation<T> {
        void accept(T result) throws IOException;
    }

    private final LogArchiver.Context context;
    private final LogArchive archive;
    private final Clock clock;
    private final int term;
    private final CutPlanner planner;
    private final ArchiveUpkeep upkeep;

    // Guarded by this object.
    private boolean closed;
    private boolean hasResumed;
    private @Nullable PointName lastName;
    private long nextNumber;
    private long restorePointMs;

    /// The point that the next one continues; null if that starts a chain.
    private @Nullable ArchivePoint last;

    private LogCopy copy = new LogCopy(Map.of());
    private @Nullable Cut cut;

    /// A point whose write has failed. It may still appear, so its id is not used for another.
    private @Nullable ArchivePoint unpublished;

    private @Nullable CompletableFuture<?> step;
    private @Nullable Long stepDeadline;
    private @Nullable Long gapSince;
    private long dueAt;
    private long cutAt;
    private long progressAt;
    private String failure = "";

    ArchiveSession(LogArchiver.Context context, int term) {
        this.context = context;
        this.archive = context.archive();
        this.clock = context.platform().clock();
        this.term = term;
        this.planner = new CutPlanner(context, term);
        this.upkeep = new ArchiveUpkeep(context);
        this.dueAt = clock.nanoTime();
    }

    int term() {
        return term;
    }

    synchronized void tick() {
        long now = clock.nanoTime();
        if (step != null) {
            if (stepDeadline != null && now - stepDeadline >= 0) {
                step.completeExceptionally(new IOException("A cut of the raft groups timed out"));
            }
        } else if (!closed && (now - dueAt >= 0 || isFinalCutDue())) {
            try {
                beginStep();
            } catch (IOException e) {
                onFailure(e);
            }
        }
    }

    private boolean isFinalCutDue() {
        return context.groups().isFrozen()
                && cut == null
                && failure.isEmpty()
                && last != null
                && !last.cut().isFinal();
    }

    private void beginStep() throws IOException {
        if (!hasResumed) {
            run(blocking(this::readNewest), this::resume);
        } else if (unpublished instanceof ArchivePoint point) {
            PointName previous = last == null ? null : lastName;
            run(blocking(() -> write(point, previous)), name -> onPublished(point, name));
        } else if (cut instanceof Cut taken) {
            upload(taken);
        } else {
            takeCut();
        }
    }

    /// @param point null if there is none, or it is damaged
    private record Newest(
            @Nullable PointName name, @Nullable ArchivePoint point, long restorePointMs) {}

    private Newest readNewest() throws IOException {
        List<PointName> points = archive.pointsAfter(PointId.NONE);
        if (points.isEmpty()) {
            return new Newest(null, null, 0);
        }
        PointName newest = points.getLast();
        if (newest.id().term() >= term) {
            throw new IOException(
                    "The archive has the later point %s: another leader, or a copy of this cluster's data directory, has written it"
                            .formatted(newest.id()));
        }
        long restorableMs =
                points.reversed().stream()
                        .filter(point -> point.base().isAfter(PointId.NONE))
                        .mapToLong(PointName::timeMs)
                        .findFirst()
                        .orElse(0);
        try {
            return new Newest(newest, archive.read(newest), restorableMs);
        } catch (LogArchive.DamagedException e) {
            LOG.warn("The log archive continues with a new base backup: {}", e.getMessage());
            return new Newest(newest, null, restorableMs);
        }
    }

    private void resume(Newest newest) {
        hasResumed = true;
        lastName = newest.name;
        restorePointMs = newest.restorePointMs;
        continueFrom(newest.point);
    }

    private void continueFrom(@Nullable ArchivePoint point) {
        last = point;
        copy = new LogCopy(point == null ? Map.of() : point.cut().ends());
        cut = null;
        gapSince = null;
    }

    private void takeCut() throws IOException {
        // Only a base that was complete before this cut is certain to be older.
        if (upkeep.takeBase() instanceof ArchiveUpkeep.NewBase fresh
                && last != null
                && fresh.chain().equals(last.chain())) {
            last = last.withBase(fresh.base(), last.bytesSinceBase() - fresh.bytesBefore());
        }
        cutAt = clock.nanoTime();
        CutPlanner.Attempt attempt = planner.begin();
        stepDeadline = cutAt + CUT_TIMEOUT_NANOS;
        run(
                attempt.marks(),
                marks -> {
                    Cut taken = planner.complete(attempt, marks, copy::reached);
                    if (last == null) {
                        copy = new LogCopy(taken.ends());
                    }
                    cut = taken;
                    progressAt = clock.nanoTime();
                });
    }

    private void upload(Cut taken) throws IOException {
        Map<Integer, List<Range>> plan = copy.plan(taken.ends(), context.source());
        if (plan.isEmpty()) {
            unpublished = nextPoint(taken);
            beginStep();
            return;
        }
        if (clock.nanoTime() - progressAt > STALL_TIMEOUT_NANOS) {
            throw new IOException("Nodes %s upload nothing".formatted(plan.keySet()));
        }
        Map<Integer, CompletableFuture<Response>> responses = new TreeMap<>();
        plan.forEach((node, ranges) -> responses.put(node, requestUpload(node, ranges)));
        run(
                CompletableFuture.allOf(responses.values().toArray(CompletableFuture<?>[]::new)),
                _ -> onUploaded(responses));
    }

    private CompletableFuture<Response> requestUpload(int node, List<Range> ranges) {
        String name =
                new PointId(term, nextNumber).key()
                        + "_"
                        + Long.toHexString(context.platform().random().nextLong());
        CompletableFuture<Optional<Response>> response = new CompletableFuture<>();
        context.rpc()
                .call(
                        node,
                        LogUploader.UPLOAD,
                        new LogUploader.Request(name, ranges),
                        response::complete);
        return response.thenApply(
                        each ->
                                each.orElse(
                                        Response.failure(
                                                "it is unreachable, or has no archive configured")))
                .thenCompose(
                        each ->
                                node != context.groups().nodeId()
                                                && each.object() instanceof LogObject object
                                        ? blocking(() -> checkShared(each, object))
                                        : CompletableFuture.completedFuture(each));
    }

    private Response checkShared(Response response, LogObject object) {
        try {
            archive.requirePresent(object);
            return response;
        } catch (ObjectStore.MissingObjectException e) {
            return Response.failure(
                    "it writes to another place than this node; all nodes need the same bucket or shared directory");
        } catch (IOException e) {
            return Response.failure(String.valueOf(e.getMessage()));
        }
    }

    private void onUploaded(Map<Integer, CompletableFuture<Response>> responses)
            throws IOException {
        boolean hasProgressed = false;
        String error = "";
        for (var each : responses.entrySet()) {
            Response response = each.getValue().join();
            hasProgressed |= copy.onResponse(each.getKey(), response);
            if (!response.error().isEmpty()) {
                error =
                        "%s cannot upload its logs: %s"
                                .formatted(
                                        context.rpc().transport().displayName(each.getKey()),
                                        response.error());
            }
        }
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
        if (hasProgressed) {
            progressAt = clock.nanoTime();
        } else {
            dueAt = clock.nanoTime() + retryNanos();
        }
    }

    private ArchivePoint nextPoint(Cut taken) {
        PointId id = new PointId(term, nextNumber++);
        List<LogObject> logs = copy.objects();
        Base base = last == null ? null : last.base();
        return new ArchivePoint(
                archive.cluster(),
                id,
                lastName == null ? PointId.NONE : lastName.id(),
                last == null ? id : last.chain(),
                taken,
                logs,
                base,
                (last == null ? 0 : last.bytesSinceBase())
                        + logs.stream().mapToLong(LogObject::bytes).sum());
    }

    /// Writes nothing, and returns empty, if the point that it continues has disappeared.
    private Optional<PointName> write(ArchivePoint point, @Nullable PointName previous)
            throws IOException {
        if (previous == null) {
            archive.register();
        } else if (!archive.isPresent(previous)) {
            return Optional.empty();
        }
        return Optional.of(archive.write(point));
    }

    private void onPublished(ArchivePoint point, Optional<PointName> name) {
        unpublished = null;
        if (name.isEmpty()) {
            LOG.warn(
                    "Objects of the log archive have disappeared; it continues with a new base backup");
            restorePointMs = 0;
            continueFrom(null);
            return;
        }
        lastName = name.get();
        continueFrom(point);
        if (point.base() != null) {
            restorePointMs = point.cut().timeMs();
        }
        if (!failure.isEmpty()) {
            LOG.info("The log archive has caught up");
            failure = "";
        }
        dueAt = cutAt + context.config().interval().toNanos();
        context.rpc()
                .callAll(
                        LogArchiver.PROGRESS,
                        new LogArchiver.Progress(point.cut().ends(), restorePointMs),
                        _ -> {});
        upkeep.onPoint(point);
    }

    private <T> CompletableFuture<T> blocking(Blocking<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        context.platform()
                .threads()
                .start(
                        "mainstay-archive",
                        () -> {
                            try {
                                result.complete(work.call());
                            } catch (IOException | RuntimeException | OutOfMemoryError e) {
                                result.completeExceptionally(e);
                            }
                        });
        return result;
    }

    private <T> void run(CompletableFuture<T> work, Continuation<T> then) {
        step = work;
        var _ = work.whenComplete((result, error) -> onStepEnded(result, error, then));
    }

    private synchronized <T> void onStepEnded(
            T result, @Nullable Throwable error, Continuation<T> then) {
        step = null;
        stepDeadline = null;
        if (closed) {
            return;
        }
        if (error != null) {
            onFailure(
                    error instanceof CompletionException
                            ? Objects.requireNonNullElse(error.getCause(), error)
                            : error);
            return;
        }
        try {
            then.accept(result);
        } catch (IOException | RuntimeException e) {
            onFailure(e);
        }
        tick();
    }

    private void onFailure(Throwable cause) {
        long now = clock.nanoTime();
        String message = Objects.requireNonNullElse(cause.getMessage(), cause.toString());
        if (failure.isEmpty()) {
            LOG.info("The log archive is delayed; retrying: {}", message);
        }
        failure = message;
        cut = null;
        dueAt = now + retryNanos();
        if (cause instanceof LogCopy.GapException) {
            gapSince = Objects.requireNonNullElse(gapSince, now);
            if (now - gapSince >= GAP_WAIT_NANOS) {
                LOG.warn(
                        "The log archive has a gap, and continues with a new base backup: {}",
                        message);
                continueFrom(null);
            }
        }
    }

    private long retryNanos() {
        return context.config().interval().toNanos() / 5;
    }

    synchronized String failure() {
        return failure;
    }

    String upkeepFailure() {
        return upkeep.failure();
    }

    synchronized void close() {
        closed = true;
        upkeep.close();
    }
}
