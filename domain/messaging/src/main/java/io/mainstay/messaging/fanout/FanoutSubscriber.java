package io.mainstay.messaging.fanout;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.Result;
import io.mainstay.messaging.api.MessagingError;
import io.mainstay.messaging.api.TopologyUpdate;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.topology.rules.TopologyLimits;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/// A set of bindings to `amq.topic`. The caller checks permissions and limits the number of keys. Public methods and callbacks run on the event loop.
public final class FanoutSubscriber implements AutoCloseable {
    private final TopicFanout fanout;
    private final String vhost;
    private final Executor eventLoop;
    private final FanoutListener listener;
    private boolean closed;

    /// Confined to the fan-out thread, like `queue`.
    private final List<String> keys = new ArrayList<>(1);

    private @Nullable FanoutQueue queue;

    FanoutSubscriber(
            TopicFanout fanout, String vhost, Executor eventLoop, FanoutListener listener) {
        this.fanout = fanout;
        this.vhost = vhost;
        this.eventLoop = eventLoop;
        this.listener = listener;
    }

    /// Adds a binding key; idempotent. After [Result.Applied], all nodes route to it. Messages may arrive earlier.
    public void bind(String key, Consumer<Result<TopologyUpdate>> done) {
        if (closed || key.getBytes(UTF_8).length > TopologyLimits.MAX_NAME_BYTES) {
            done.accept(
                    new Result.Rejected<>(
                            MessagingError.PRECONDITION_FAILED,
                            closed
                                    ? "The subscriber is closed"
                                    : "The binding key is longer than %d bytes"
                                            .formatted(TopologyLimits.MAX_NAME_BYTES)));
            return;
        }
        fanout.execute(
                () -> {
                    if (!keys.contains(key)) {
                        keys.add(key);
                    }
                    queue = fanout.queueOf(vhost);
                    queue.add(
                            key,
                            this,
                            outcome -> {
                                if (!outcome.isApplied()) {
                                    keys.remove(key);
                                }
                                execute(eventLoop, () -> done.accept(outcome));
                            });
                });
    }

    /// Removes a binding key. Messages that are on their way may still arrive.
    public void unbind(String key) {
        fanout.execute(() -> remove(key));
    }

    private void remove(String key) {
        if (keys.remove(key) && queue != null) {
            queue.remove(key, this);
        }
    }

    /// Removes all keys. The listener is not called again.
    @Override
    public void close() {
        closed = true;
        fanout.execute(() -> List.copyOf(keys).forEach(this::remove));
    }

    Executor eventLoop() {
        return eventLoop;
    }

    void deliver(List<StoredMessage> messages) {
        for (int i = 0; i < messages.size() && !closed; i++) {
            listener.onMessage(messages.get(i));
        }
        if (!closed) {
            listener.onBatchEnd();
        }
    }

    /// Any thread.
    void fail(String reason) {
        execute(
                eventLoop,
                () -> {
                    if (!closed) {
                        close();
                        listener.onFailed(reason);
                    }
                });
    }

    /// @return false if the event loop has shut down, and with it its connections
    static boolean execute(Executor eventLoop, Runnable task) {
        try {
            eventLoop.execute(task);
            return true;
        } catch (RejectedExecutionException shutDown) {
            return false;
        }
    }
}
