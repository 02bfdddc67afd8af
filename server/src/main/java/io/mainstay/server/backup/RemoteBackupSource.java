package io.mainstay.server.backup;

import io.mainstay.common.backup.BackupFrameReader;
import io.mainstay.common.backup.BackupFrameSink;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.server.backup.BackupSourceServer.Lease;
import io.mainstay.server.backup.BackupSourceServer.Pin;
import io.mainstay.server.backup.BackupSourceServer.Pinned;
import io.mainstay.server.backup.BackupSourceServer.Read;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Pinned replicas of another node, read from its [BackupSourceServer]. Confined to one thread,
/// except for [#renew].
final class RemoteBackupSource implements BackupSource {
    private final PeerRpc rpc;
    private final int node;
    private final Pin pin;
    private final Size size;

    /// @param session a random id
    RemoteBackupSource(PeerRpc rpc, int node, long session, Collection<Integer> groups)
            throws IOException {
        this.rpc = rpc;
        this.node = node;
        this.pin = new Pin(session, List.copyOf(groups));
        try {
            Pinned pinned = call(BackupSourceServer.PIN, pin);
            if (!pinned.error().isEmpty()) {
                throw new IOException(pinned.error());
            }
            this.size = pinned.size();
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private <Q, A> A call(RpcMethod<Q, A> method, Q request) throws IOException {
        CompletableFuture<A> response = new CompletableFuture<>();
        rpc.call(
                node,
                method,
                request,
                response::complete,
                _ -> response.completeExceptionally(new IOException("no response")));
        return BackupWaits.await(
                "a response", () -> response.get(method.timeoutMs(), TimeUnit.MILLISECONDS));
    }

    private IOException failure(IOException cause) {
        return new IOException(
                "Cannot back up raft groups %s from %s: %s"
                        .formatted(
                                pin.groups(),
                                rpc.transport().displayName(node),
                                cause.getMessage()),
                cause);
    }

    @Override
    public Size size() {
        return size;
    }

    @Override
    public void writeTo(BackupFrameSink frames, Map<Integer, Long> ends) throws IOException {
        try {
            byte[] first =
                    call(
                            BackupSourceServer.READ,
                            new Read(pin.session(), pin.groups().stream().map(ends::get).toList()));
            new BackupFrameReader(new ChunkStream(first), "its data").transferTo(frames);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private final class ChunkStream extends InputStream {
        private ByteArrayInputStream chunk;

        ChunkStream(byte[] first) {
            chunk = new ByteArrayInputStream(first);
        }

        private InputStream current() throws IOException {
            if (chunk.available() == 0) {
                chunk =
                        new ByteArrayInputStream(
                                call(BackupSourceServer.READ, new Read(pin.session(), List.of())));
            }
            if (chunk.available() == 0) {
                throw new IOException("the node has ended the transfer");
            }
            return chunk;
        }

        @Override
        public int read() throws IOException {
            return current().read();
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            return length == 0 ? 0 : current().read(target, from, length);
        }
    }

    void renew() {
        rpc.call(node, BackupSourceServer.LEASE, new Lease(pin.session(), true), _ -> {});
    }

    @Override
    public void close() {
        rpc.call(node, BackupSourceServer.LEASE, new Lease(pin.session(), false), _ -> {});
    }
}
