package io.mainstay.head.etcd.handler;

import io.mainstay.head.etcd.call.EtcdCall;
import io.mainstay.head.etcd.wire.Event;
import io.mainstay.head.etcd.wire.KeyValue;
import io.mainstay.head.etcd.wire.WatchCreateRequest;
import io.mainstay.head.etcd.wire.WatchResponse;
import io.mainstay.kv.api.KvEvent;
import io.mainstay.kv.api.KvWatch;

import java.util.List;

/// One watch of a stream: its options, and the encoding of its events.
final class EtcdWatcher {

    final long id;
    final KvWatch cursor;
    private final long startRevision;
    private final boolean skipsPuts;
    private final boolean skipsDeletes;
    private final boolean wantsPrevious;
    private final boolean wantsProgress;
    private final boolean allowsFragments;

    /// Whether no event was sent in this progress interval.
    private boolean isQuiet = true;

    private boolean isProgressDue;

    EtcdWatcher(long id, KvWatch cursor, WatchCreateRequest request) {
        this.id = id;
        this.cursor = cursor;
        startRevision = request.getStartRevision();
        skipsPuts = request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT);
        skipsDeletes = request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE);
        wantsPrevious = request.getPrevKv();
        wantsProgress = request.getProgressNotify();
        allowsFragments = request.getFragment();
    }

    /// Starts the next progress interval, and returns whether a notification is due.
    boolean onProgressInterval() {
        isProgressDue = wantsProgress && isQuiet;
        isQuiet = true;
        return isProgressDue;
    }

    /// Whether a client that resumes after this revision gets no event from before its start.
    boolean canResumeAfter(long revision) {
        return revision + 1 >= startRevision;
    }

    private boolean accepts(KvEvent event) {
        return !(event.current() == null ? skipsDeletes : skipsPuts);
    }

    long sizeOf(List<KvEvent> events) {
        long bytes = 0;
        for (KvEvent event : events) {
            bytes += accepts(event) ? sizeOf(event) : 0;
        }
        return bytes;
    }

    private long sizeOf(KvEvent event) {
        return (event.current() == null
                        ? (long) EtcdEntries.ENTRY_BYTES + event.key().length
                        : EtcdEntries.sizeOf(event.current()))
                + (wantsPrevious ? EtcdEntries.sizeOf(event.previous()) : 0);
    }

    void send(EtcdCall call, KvWatch.Batch batch) {
        var response =
                WatchResponse.newBuilder().setHeader(call.header(batch.revision())).setWatchId(id);
        long bytes = 0;
        for (KvEvent event : batch.events()) {
            if (accepts(event)) {
                if (allowsFragments
                        && bytes > 0
                        && bytes + sizeOf(event) > call.node().maxRequestBytes()) {
                    call.send(response.setFragment(true));
                    response.clearEvents().clearFragment();
                    bytes = 0;
                }
                bytes += sizeOf(event);
                response.addEvents(encode(event));
            }
        }
        isQuiet &= bytes == 0;
        if (bytes > 0 || (isProgressDue && canResumeAfter(batch.revision()))) {
            isProgressDue = false;
            call.send(response);
        }
    }

    private Event.Builder encode(KvEvent event) {
        Event.Builder encoded = Event.newBuilder();
        if (event.current() == null) {
            encoded.setType(Event.EventType.DELETE)
                    .setKv(
                            KeyValue.newBuilder()
                                    .setKey(EtcdEntries.wrap(event.key()))
                                    .setModRevision(event.revision()));
        } else {
            encoded.setKv(EtcdEntries.encode(event.current()));
        }
        return wantsPrevious && event.previous() != null
                ? encoded.setPrevKv(EtcdEntries.encode(event.previous()))
                : encoded;
    }
}
