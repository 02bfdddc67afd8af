package io.mainstay.messaging.client;

import io.mainstay.messaging.api.ConsumerOptions;
import io.mainstay.messaging.api.Delivery;
import io.mainstay.messaging.api.DeliveryListener;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.QueueConsumer;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;

import java.util.concurrent.atomic.AtomicLong;

/// Browses all messages of a queue or stream, as fast as a sink accepts them. Confined to one
/// event loop, apart from its [QueueSession.DeliveryWindow] methods.
public final class QueueExporter implements DeliveryListener, QueueSession.DeliveryWindow {

    private static final long WINDOW_BYTES = 1 << 20;

    /// Counted for each message besides its body.
    private static final int MESSAGE_BYTES = 1 << 10;

    /// Receives the messages in order, and then one of the two other calls.
    public interface Sink {
        /// @param onWritten must run on the event loop once the message has left memory
        void write(Delivery delivery, Runnable onWritten);

        void onCompleted();

        void onFailed(String reason);
    }

    private final QueueSession session;
    private final Sink sink;
    private final AtomicLong bytesInFlight = new AtomicLong();
    private boolean isClosed;

    QueueExporter(QueueSession session, Sink sink) {
        this.session = session;
        this.sink = sink;
    }

    void start(QueueView queue) {
        var spec =
                new QueueSession.ConsumerSpec(
                        "export",
                        true,
                        false,
                        0,
                        0,
                        this,
                        new QueueSession.StreamOffset.First(),
                        new ConsumerOptions(true, "", false, true));
        session.consume(queue, spec, this)
                .setCredit(QueueConsumer.MAX_CREDIT, () -> finish(sink::onCompleted));
    }

    /// Stops without a further call to the sink.
    public void cancel() {
        finish(() -> {});
    }

    private void finish(Runnable report) {
        if (!isClosed) {
            isClosed = true;
            session.close();
            report.run();
        }
    }

    @Override
    public void onDelivery(QueueConsumer consumer, Delivery delivery) {
        int bodyBytes = delivery.message().bodyBytes();
        if (!isClosed) {
            sink.write(delivery, () -> onWritten(consumer, bodyBytes));
        }
    }

    private void onWritten(QueueConsumer consumer, int bodyBytes) {
        long charge = (long) MESSAGE_BYTES + bodyBytes;
        long before = bytesInFlight.getAndAdd(-charge);
        if (!isClosed && before >= WINDOW_BYTES / 2 && before - charge < WINDOW_BYTES / 2) {
            consumer.onWindowOpened();
        }
    }

    @Override
    public boolean tryAcquire(int bytes) {
        if (!hasCapacity()) {
            return false;
        }
        bytesInFlight.addAndGet((long) MESSAGE_BYTES + bytes);
        return true;
    }

    @Override
    public boolean hasCapacity() {
        return bytesInFlight.get() < WINDOW_BYTES;
    }

    @Override
    public void release(int bytes) {
        bytesInFlight.addAndGet(-((long) MESSAGE_BYTES + bytes));
    }

    @Override
    public void onRejected(QueueConsumer consumer, MessagingError reason, String message) {
        onCancelled(consumer, message);
    }

    @Override
    public void onCancelled(QueueConsumer consumer, String reason) {
        finish(() -> sink.onFailed(reason));
    }

    @Override
    public void onSubscribed(QueueConsumer consumer) {}

    @Override
    public void onDeliveryBatchEnd() {}

    @Override
    public void onAckTimeout(QueueConsumer consumer, long sequence, long timeoutMs) {}
}
