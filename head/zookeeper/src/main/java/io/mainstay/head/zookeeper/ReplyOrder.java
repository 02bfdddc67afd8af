package io.mainstay.head.zookeeper;

import io.mainstay.platform.Clock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// Sends responses in request order, as ZooKeeper clients require. A read sees all earlier writes
/// of its client and none of its later ones.
///
/// Consecutive writes are therefore pipelined. A read waits for the writes before it, and later
/// writes wait for the read. An authentication request runs exclusively, because it changes the
/// identities for the requests after it. Confined to one event loop.
final class ReplyOrder {

    private final ArrayDeque<PendingRequest> requests = new ArrayDeque<>();

    /// The tail of [#requests] that has not started yet.
    private final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();

    private final BooleanSupplier isWritable;
    private final IntPredicate mayWrite;
    private final Sender sender;
    private final Clock clock;

    /// The running exclusive request. No later request may start before it completes.
    private @Nullable PendingRequest exclusive;

    private boolean advancing;

    /// Total size of the writes that have not started.
    private long waitingBytes;

    /// Receives the responses in order and takes ownership of their buffers.
    interface Sender {

        /// @param latencyNanos the time since the request arrived
        void send(ByteBuf response, long latencyNanos, boolean isWrite);
    }

    /// @param isWritable whether the client is consuming its responses; if not, reads wait for a
    ///     later [#advance]
    /// @param mayWrite whether the tree accepts a write of this size now; if not, the write waits
    ///     for a later [#advance]
    ReplyOrder(Clock clock, BooleanSupplier isWritable, IntPredicate mayWrite, Sender sender) {
        this.isWritable = isWritable;
        this.mayWrite = mayWrite;
        this.clock = clock;
        this.sender = sender;
    }

    /// A request whose response has not been sent.
    static final class PendingRequest {
        private final long receivedNanos;
        private final boolean exclusive;
        private final @Nullable Supplier<ByteBuf> read;
        private final @Nullable Consumer<PendingRequest> starter;

        /// The request size of a write; 0 for other requests.
        private int bytes;

        private @Nullable ByteBuf reply;
        private boolean discarded;

        private PendingRequest(
                long receivedNanos,
                boolean exclusive,
                @Nullable Supplier<ByteBuf> read,
                @Nullable Consumer<PendingRequest> starter) {
            this.receivedNanos = receivedNanos;
            this.exclusive = exclusive;
            this.read = read;
            this.starter = starter;
        }

        /// Sets the response of an asynchronous request; [#advance] sends it. Event loop only.
        void complete(ByteBuf response) {
            if (discarded) {
                response.release();
            } else {
                reply = response;
            }
        }

        /// Completes a step that the client did not request.
        void completeWithoutResponse() {
            reply = Unpooled.EMPTY_BUFFER;
        }
    }

    /// @param response executes the read once all earlier requests have completed
    void submitRead(Supplier<ByteBuf> response) {
        if (requests.isEmpty()) {
            sender.send(response.get(), 0, false);
        } else {
            add(new PendingRequest(clock.nanoTime(), false, response, null));
        }
    }

    /// @param starter called once no earlier read is waiting; must eventually lead to
    ///     [PendingRequest#complete]
    void submitAsync(Consumer<PendingRequest> starter) {
        submitWrite(0, starter);
    }

    /// Like [#submitAsync], for a write to the tree. It starts only when the tree has capacity.
    ///
    /// @param bytes the size of the request
    void submitWrite(int bytes, Consumer<PendingRequest> starter) {
        PendingRequest request = new PendingRequest(clock.nanoTime(), false, null, starter);
        request.bytes = bytes;
        waitingBytes += bytes;
        add(request);
        advance();
    }

    /// Like [#submitAsync], but the request starts after all earlier ones have completed, and later
    /// ones wait until it completes.
    void submitExclusive(Consumer<PendingRequest> starter) {
        add(new PendingRequest(clock.nanoTime(), true, null, starter));
        advance();
    }

    private void add(PendingRequest request) {
        requests.add(request);
        waiting.add(request);
    }

    /// Sends the responses that are ready and starts the requests that may start.
    void advance() {
        if (advancing) {
            return;
        }
        advancing = true;
        try {
            boolean more = true;
            while (more) {
                more = sendFirst() || startNext();
            }
        } finally {
            advancing = false;
        }
    }

    private boolean sendFirst() {
        PendingRequest first = requests.peek();
        if (first == null || first.reply == null) {
            return false;
        }
        requests.remove();
        exclusive = first == exclusive ? null : exclusive;
        if (first.reply.isReadable()) {
            sender.send(first.reply, clock.nanoTime() - first.receivedNanos, first.bytes > 0);
        }
        return true;
    }

    private boolean startNext() {
        PendingRequest next = waiting.peek();
        if (next == null
                || exclusive != null
                || (next.read != null || next.exclusive) && next != requests.peek()
                || next.read != null && !isWritable.getAsBoolean()
                || next.bytes > 0 && !mayWrite.test(next.bytes)) {
            return false;
        }
        waiting.remove();
        waitingBytes -= next.bytes;
        if (next.read != null) {
            next.reply = next.read.get();
        } else if (next.starter != null) {
            exclusive = next.exclusive ? next : null;
            next.starter.accept(next);
        }
        return true;
    }

    /// Returns the number of outstanding requests.
    int size() {
        return requests.size();
    }

    /// Returns the total size of the writes that have not started.
    long waitingBytes() {
        return waitingBytes;
    }

    /// Releases the responses that will never be sent.
    void discardAll() {
        for (PendingRequest request : requests) {
            request.discarded = true;
            if (request.reply != null) {
                request.reply.release();
            }
        }
        requests.clear();
        waiting.clear();
        waitingBytes = 0;
    }
}
