package io.mainstay.head.etcd.handler;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.call.EtcdReceiver;
import io.mainstay.head.etcd.wire.LeaseId;
import io.mainstay.head.etcd.wire.LeaseResponse;
import io.mainstay.kv.api.KvLease;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Queue;

/// A stream of keep-alives. Several wait for the leader at once, and are answered in order.
final class EtcdKeepAliveStream implements EtcdReceiver {

    private static final int MAX_PENDING = 4_096;
    private static final int PENDING_BYTES = 400;

    private static final class PendingKeepAlive {
        final long lease;
        @Nullable Result<KvLease> result;

        PendingKeepAlive(long lease) {
            this.lease = lease;
        }
    }

    private final EtcdCall call;
    private final MemoryPool memory;
    private final Queue<PendingKeepAlive> pending = new ArrayDeque<>();
    private boolean isPaused;
    private boolean isHalfClosed;

    EtcdKeepAliveStream(EtcdCall call) {
        this.call = call;
        this.memory = call.node().waitMemory();
    }

    @Override
    public void onMessage(Message request) {
        PendingKeepAlive keepAlive = new PendingKeepAlive(((LeaseId) request).getID());
        pending.add(keepAlive);
        memory.add(PENDING_BYTES);
        call.store()
                .keepAlive(
                        keepAlive.lease,
                        result -> {
                            memory.release(PENDING_BYTES);
                            call.execute(
                                    () -> {
                                        keepAlive.result = result;
                                        respond();
                                    });
                        });
        readIfRoom();
    }

    private void readIfRoom() {
        isPaused = pending.size() >= (memory.isFull() ? 1 : MAX_PENDING);
        if (!isPaused) {
            call.readNext();
        }
    }

    @Override
    public void onHalfClose() {
        isHalfClosed = true;
        respond();
    }

    private void respond() {
        while (!pending.isEmpty() && pending.element().result instanceof Result<KvLease> result) {
            long ttlMs =
                    result.isRejectedAs(Result.Kind.NOT_FOUND)
                            ? 0
                            : EtcdErrors.valueOf(result).terms().ttlMs();
            call.send(
                    LeaseResponse.newBuilder()
                            .setHeader(call.header())
                            .setID(pending.remove().lease)
                            .setTTL(EtcdLeaseHandler.seconds(ttlMs)));
        }
        if (isHalfClosed && pending.isEmpty()) {
            call.end(Status.OK);
        } else if (isPaused) {
            readIfRoom();
        }
    }
}
