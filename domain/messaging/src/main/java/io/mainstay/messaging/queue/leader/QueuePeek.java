package io.mainstay.messaging.queue.leader;

import io.mainstay.kernel.tier.RemoteReadException;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.bodies.MessageLoader;
import io.mainstay.messaging.queue.state.QueueEntry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// One request to peek at a queue's next messages. The apply thread selects them. A reader thread
/// loads their bytes, which may be on disk, while the queue keeps running. A message that is
/// consumed meanwhile is included if its bytes still exist.
final class QueuePeek {

    private static final Logger LOG = LoggerFactory.getLogger(QueuePeek.class);

    private final QueueDispatcher dispatcher;
    private final AbstractLeaderQueue queue;
    private final SessionOutbox outbox;
    private final Consumer<List<Delivery>> done;

    /// The queue's metadata of one message.
    record PeekedEntry(long sequence, boolean redelivered, int returns, QueueEntry entry) {}

    private record ReadRequest(PeekedEntry message, long[] chunks) {}

    /// @param done runs on the event loop of `outbox`
    QueuePeek(
            QueueDispatcher dispatcher,
            AbstractLeaderQueue queue,
            SessionOutbox outbox,
            Consumer<List<Delivery>> done) {
        this.dispatcher = dispatcher;
        this.queue = queue;
        this.outbox = outbox;
        this.done = done;
    }

    /// Apply thread only.
    void start(int max, long maxBytes) {
        List<ReadRequest> requests =
                queue.peek(max, maxBytes).stream()
                        .map(
                                item ->
                                        new ReadRequest(
                                                item,
                                                dispatcher.messageLoader().chunksOf(item.entry)))
                        .toList();
        if (requests.isEmpty()) {
            outbox.add(() -> done.accept(List.of()));
        } else {
            MessageLoader loader = dispatcher.messageLoader();
            boolean remote =
                    requests.stream()
                            .anyMatch(
                                    request ->
                                            loader.isRemote(
                                                    queue.view.id(),
                                                    request.message.entry,
                                                    request.chunks));
            loader.executeRead(remote, () -> read(requests));
        }
    }

    /// Reader thread only.
    private void read(List<ReadRequest> requests) {
        List<Delivery> found = new ArrayList<>();
        for (ReadRequest item : requests) {
            try {
                PeekedEntry peeked = item.message;
                StoredMessage message =
                        new StoredMessage(
                                dispatcher
                                        .messageLoader()
                                        .load(queue.view.id(), peeked.entry, item.chunks));
                found.add(
                        new Delivery(peeked.sequence, peeked.redelivered, peeked.returns, message));
            } catch (RemoteReadException e) { // Later messages would appear to be the next ones.
                break;
            } catch (IOException | RuntimeException e) {
                LOG.info(
                        "Queue '{}' in vhost '{}': cannot peek at message {}, which was removed or is unreadable: {}",
                        queue.view.name(),
                        queue.view.vhost(),
                        item.message.sequence,
                        e.toString());
            }
        }
        outbox.execute(() -> done.accept(found));
    }
}
