package io.mainstay.head.etcd.handler;

import com.google.protobuf.Message;

import io.grpc.Status;
import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.call.EtcdErrors;
import io.mainstay.head.etcd.call.EtcdReceiver;
import io.mainstay.head.etcd.wire.LeaderRequest;
import io.mainstay.head.etcd.wire.LeaderResponse;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.api.KvWatch;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;

/// Reports an election's leader and each value that it proclaims. When that leader is gone, it
/// continues with the current one.
final class EtcdObserveStream implements EtcdReceiver {

    private final EtcdCall call;
    private @Nullable KvRange queue;
    private @Nullable KvWatch watch;

    /// The mod revision of the last reported entry.
    private long reported;

    EtcdObserveStream(EtcdCall call) {
        this.call = call;
        call.onEnd(this::closeWatch);
    }

    @Override
    public void onMessage(Message request) {
        queue = EtcdContender.queueOf(((LeaderRequest) request).getName());
        call.store().read(call.then(this::follow));
    }

    @Override
    public void onHalfClose() {
        if (queue == null) {
            call.end(Status.INVALID_ARGUMENT.withDescription("The request is missing"));
        }
    }

    private void follow(KvView view) {
        KvRange all = Objects.requireNonNull(queue);
        Optional<KvEntry> leader = EtcdContender.winner(view, all);
        watch(leader.map(entry -> KvRange.of(entry.key())).orElse(all), view.revision());
        leader.ifPresent(entry -> report(entry, view.revision()));
    }

    private void watch(KvRange range, long afterRevision) {
        closeWatch();
        watch =
                EtcdErrors.valueOf(
                        call.store()
                                .watch(
                                        range,
                                        afterRevision + 1,
                                        () -> call.execute(this::onWritable)));
        call.execute(this::onWritable);
    }

    @Override
    public void onWritable() {
        if (watch == null || !call.isWritable()) {
            return;
        }
        KvWatch.Batch batch = watch.poll(0);
        if (batch.compactedTo() != 0
                || batch.events().stream().anyMatch(event -> event.current() == null)) {
            follow(call.store().localView());
        } else if (!batch.events().isEmpty()) {
            KvEntry leader = Objects.requireNonNull(batch.events().getFirst().current());
            watch(KvRange.of(leader.key()), leader.modRevision());
            report(leader, leader.modRevision());
        } else if (batch.hasMore()) {
            call.execute(this::onWritable);
        }
    }

    private void report(KvEntry leader, long revision) {
        if (leader.modRevision() != reported) {
            reported = leader.modRevision();
            call.send(
                    LeaderResponse.newBuilder()
                            .setHeader(call.header(revision))
                            .setKv(EtcdEntries.encode(leader)));
        }
    }

    private void closeWatch() {
        if (watch != null) {
            watch.close();
        }
    }
}
