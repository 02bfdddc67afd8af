package io.mainstay.server.backup;

import io.mainstay.common.FieldReader;
import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameWriter;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Serves this node's replicas to the backups that other nodes write. Thread-safe.
///
/// Each session has a thread, which pins the replicas and then writes them as a stream of backup
/// frames, one chunk for each read. A session ends with its stream, or with its lease.
final class BackupSourceServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSourceServer.class);

    static final Duration LEASE_TIME = Duration.ofSeconds(30);

    /// A read may have to skip a long stretch of other groups' records.
    private static final Duration READ_TIMEOUT = Duration.ofMinutes(30);

    private static final int CHUNK_BYTES = 512 << 10;
    private static final long POLL_MS = 100;

    record Pin(long session, List<Integer> groups) {}

    /// @param error empty on success
    @Encoded
    record Pinned(String error, BackupSource.Size size) {}

    /// @param renew false to end the session
    @Encoded
    record Lease(long session, boolean renew) {}

    /// @param ends the end offset of each pinned group in order; empty after the first read
    record Read(long session, List<Long> ends) {}

    static final RpcMethod<Pin, Pinned> PIN =
            new RpcMethod<>(
                    RpcMethod.Numbers.BACKUP_PIN,
                    BackupWaits.TIMEOUT.toMillis(),
                    FieldCodec.ofFields(
                            (out, pin) -> pin.groups.forEach(out.number(pin.session)::number),
                            in ->
                                    new Pin(
                                            in.number(),
                                            readRest(in).stream().map(Long::intValue).toList())),
                    FieldCodec.of(Pinned.class));

    /// The response says whether the session exists.
    static final RpcMethod<Lease, Boolean> LEASE =
            new RpcMethod<>(
                    RpcMethod.Numbers.BACKUP_LEASE,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(Lease.class),
                    FieldCodec.FLAG);

    /// The response is empty if the session has ended.
    static final RpcMethod<Read, byte[]> READ =
            new RpcMethod<>(
                    RpcMethod.Numbers.BACKUP_READ,
                    READ_TIMEOUT.toMillis(),
                    FieldCodec.ofFields(
                            (out, read) -> read.ends.forEach(out.number(read.session)::number),
                            in -> new Read(in.number(), readRest(in))),
                    FieldCodec.BYTES);

    /// Pins replicas of this node.
    interface SourceFactory {
        BackupSource pin(Set<Integer> groups) throws IOException;
    }

    private record PendingRead(List<Long> ends, Consumer<byte[]> respond) {}

    private final Platform platform;
    private final SourceFactory sources;
    private final Map<Long, Session> sessions = new ConcurrentHashMap<>();
    private volatile boolean closed;

    BackupSourceServer(PeerRpc rpc, Platform platform, SourceFactory sources) {
        this.platform = platform;
        this.sources = sources;
        rpc.serve(PIN, (_, pin, done) -> onPin(pin, done));
        rpc.serve(
                LEASE,
                (_, lease, done) ->
                        done.accept(
                                withSession(
                                        lease.session,
                                        session ->
                                                session.expireIn(
                                                        lease.renew
                                                                ? LEASE_TIME
                                                                : Duration.ZERO))));
        rpc.serve(
                READ,
                (_, read, done) -> {
                    if (!withSession(
                            read.session,
                            session -> session.reads.add(new PendingRead(read.ends, done)))) {
                        done.accept(new byte[0]);
                    }
                });
    }

    private static List<Long> readRest(FieldReader in) {
        List<Long> numbers = new ArrayList<>();
        while (in.hasMore()) {
            numbers.add(in.number());
        }
        return numbers;
    }

    private void onPin(Pin pin, Consumer<Pinned> done) {
        Session session = new Session(pin);
        session.expireIn(LEASE_TIME);
        sessions.put(pin.session, session);
        platform.threads().start("mainstay-export", () -> session.run(done));
    }

    /// Runs the action before the session's removal, or returns false.
    private boolean withSession(long id, Consumer<Session> action) {
        return sessions.computeIfPresent(
                        id,
                        (_, session) -> {
                            action.accept(session);
                            return session;
                        })
                != null;
    }

    private final class Session extends OutputStream {
        private final Pin pin;
        private final BlockingDeque<PendingRead> reads = new LinkedBlockingDeque<>();
        private volatile long expiresAt;

        Session(Pin pin) {
            this.pin = pin;
        }

        void expireIn(Duration time) {
            expiresAt = platform.clock().nanoTime() + time.toNanos();
        }

        void run(Consumer<Pinned> respond) {
            boolean isPinned = false;
            try (BackupSource source = sources.pin(Set.copyOf(pin.groups))) {
                isPinned = true;
                respond.accept(new Pinned("", source.size()));
                stream(source);
            } catch (IOException | RuntimeException e) {
                LOG.debug("Stopped serving the backup of another node", e);
                if (!isPinned) {
                    respond.accept(
                            new Pinned(
                                    String.valueOf(e.getMessage()), new BackupSource.Size(0, 0)));
                }
            } finally {
                sessions.remove(pin.session);
                reads.forEach(read -> read.respond.accept(new byte[0]));
            }
        }

        private void stream(BackupSource source) throws IOException {
            PendingRead first = nextRead();
            reads.addFirst(first);
            Map<Integer, Long> ends = new HashMap<>();
            for (int i = 0; i < pin.groups.size(); i++) {
                ends.put(pin.groups.get(i), first.ends.get(i));
            }
            try (OutputStream out = new BufferedOutputStream(this, CHUNK_BYTES)) {
                BackupFrameWriter frames = new BackupFrameWriter(out);
                try {
                    source.writeTo(frames, ends);
                    frames.write(BackupFrame.Type.END);
                } catch (IOException e) {
                    frames.abort(e);
                }
            }
        }

        private PendingRead nextRead() throws IOException {
            while (!closed && platform.clock().nanoTime() - expiresAt < 0) {
                Optional<PendingRead> read =
                        BackupWaits.await(
                                "a read",
                                () ->
                                        Optional.ofNullable(
                                                reads.poll(POLL_MS, TimeUnit.MILLISECONDS)));
                if (read.isPresent()) {
                    return read.get();
                }
            }
            throw new IOException("The backup session has expired");
        }

        @Override
        public void write(int value) throws IOException {
            write(new byte[] {(byte) value});
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            for (int at = from; at < from + length; at += CHUNK_BYTES) {
                nextRead()
                        .respond
                        .accept(
                                Arrays.copyOfRange(
                                        bytes, at, Math.min(from + length, at + CHUNK_BYTES)));
            }
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
