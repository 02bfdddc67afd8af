package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.QueueSession.GetOutcome;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TailQueues;
import io.mainstay.messaging.client.RequestClient;

import java.util.ArrayList;
import java.util.List;

/// Removes messages from a queue and returns them. Fetches them one by one, and acks them once the
/// response is complete. One instance serves one request, on one event loop.
final class MessageDequeuer implements RequestClient.FetchListener {

    static final int MAX_COUNT = 1_000;

    /// Max body bytes in one response. At this limit the response has fewer messages than
    /// requested.
    private static final long MAX_RESPONSE_BYTES = 16L << 20;

    private final AdminRequest request;
    private final QueueView queue;
    private final int count;
    private final List<QueuedMessageJson> items = new ArrayList<>();
    private long responseBytes;

    private MessageDequeuer(AdminRequest request, QueueView queue, int count) {
        this.request = request;
        this.queue = queue;
        this.count = count;
    }

    static void start(AdminRequest request, RequestClient client, QueueView queue, int count) {
        client.fetch(queue, Settlement.ACK, new MessageDequeuer(request, queue, count));
    }

    @Override
    public boolean wantsMore() {
        return items.size() < count && responseBytes < MAX_RESPONSE_BYTES;
    }

    @Override
    public void onFailed(GetOutcome.Failed failure) {
        if (queue.type() == QueueView.Type.STREAM) {
            request.respondError(
                    409,
                    failure.reason().name(),
                    "cannot remove messages from stream '%s': it retains them for all consumers"
                            .formatted(queue.name()),
                    "peek");
        } else {
            MessagingCallSupport.respondRejected(request, failure.reason(), failure.message());
        }
    }

    @Override
    public void onFetched(GetOutcome.Fetched message) {
        Delivery delivery = message.delivery();
        responseBytes += delivery.message().bodyBytes();
        items.add(QueuedMessageJson.of(queue, delivery, Integer.MAX_VALUE, null, count == 1));
    }

    @Override
    public void onCompleted() {
        // A tail queue holds copies, and is polled several times a second.
        if (!items.isEmpty() && !TailQueues.isTail(queue)) {
            AdminAuditLog.log(
                    request.principal(),
                    "dequeue from queue " + queue.name(),
                    "done, " + items.size() + " messages");
        }
        request.respond(200, new MessagesJson(items, null));
    }
}
