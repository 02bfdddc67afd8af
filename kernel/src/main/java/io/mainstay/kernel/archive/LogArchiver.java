package io.mainstay.kernel.archive;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.engine.LogMarker.Mark;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// One node's part of the log archive. It holds and uploads its logs, and runs an [ArchiveSession]
/// while it leads `meta`. Thread-safe.
public final class LogArchiver implements AutoCloseable {

    /// See [io.mainstay.kernel.runtime.ConsistentCut#takeMarks].
    public interface CutTaker {
        CompletableFuture<Map<Integer, Mark>> take(Collection<Integer> groups, long maxPauseMs);
    }

    /// The parts of a node that its sessions use.
    public record Context(
            LogArchive archive,
            ArchiveConfig config,
            ArchiveSource source,
            CutTaker cuts,
            RaftGroups groups,
            PeerRpc rpc,
            Platform platform) {}

    /// @param ends the ends of the newest point
    /// @param restorePointMs the time of the newest restore point; 0 if there is none
    @Encoded
    record Progress(Map<Integer, Mark> ends, long restorePointMs) {}

    static final RpcMethod<Progress, Boolean> PROGRESS =
            new RpcMethod<>(
                    RpcMethod.Numbers.ARCHIVE_PROGRESS,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(Progress.class),
                    RpcMethod.ACK);

    /// See [RaftGroups#freeze].
    static final RpcMethod<Boolean, Boolean> FREEZE =
            new RpcMethod<>(
                    RpcMethod.Numbers.ARCHIVE_FREEZE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    RpcMethod.ACK,
                    RpcMethod.ACK);

    private final Context context;
    private final LogHold hold;
    private volatile long restorePointMs;

    // Guarded by this object.
    private @Nullable ArchiveSession session;
    private boolean closed;

    public LogArchiver(Context context, Journal journal) {
        this.context = context;
        ArchiveConfig config = context.config;
        this.hold =
                new LogHold(
                        context.groups, journal, config.maxHeldBytes(), config.maxHeldHeapBytes());
        LogUploader uploader =
                new LogUploader(
                        context.archive,
                        context.groups,
                        journal,
                        context.platform.threads(),
                        config.objectBytes());
        context.rpc.serve(
                LogUploader.UPLOAD, (_, request, done) -> uploader.onRequest(request, done));
        context.rpc.serve(
                PROGRESS,
                (_, progress, done) -> {
                    hold.onArchived(progress.ends);
                    restorePointMs = progress.restorePointMs;
                    done.accept(true);
                });
        context.rpc.serve(
                FREEZE,
                (_, _, done) -> {
                    context.groups.freeze();
                    done.accept(true);
                });
    }

    /// Makes a node keep its logs from its start until its archiver exists.
    public static void holdAllLogs(RaftGroups groups) {
        groups.holdLogs(group -> LogHold.isArchived(group) ? 0 : Long.MAX_VALUE);
    }

    /// Starts the work that is due. Never blocks.
    public synchronized void tick() {
        hold.checkLimits();
        RaftGroup.GroupStatus meta = context.groups.meta().status();
        int term = !closed && meta.role() == RaftGroup.Role.LEADER ? meta.term() : -1;
        if (session != null && session.term() != term) {
            session.close();
            session = null;
        }
        if (session == null && term >= 0) {
            session = new ArchiveSession(context, term);
        }
        if (session != null) {
            session.tick();
        }
    }

    /// Returns the time of the newest restore point that this node knows of, or 0.
    public long restorePointMs() {
        return restorePointMs;
    }

    /// Returns the reason why this node's last attempt to write a point failed; empty if it
    /// succeeded, or if another node writes the archive.
    public synchronized String failure() {
        return session == null ? "" : session.failure();
    }

    /// Like [#failure], for base backups or pruning that keep failing.
    public synchronized String upkeepFailure() {
        return session == null ? "" : session.upkeepFailure();
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (session != null) {
            session.close();
        }
    }
}
