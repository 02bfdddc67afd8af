package io.mainstay.head.zookeeper;

import io.mainstay.platform.Clock;
import io.netty.buffer.ByteBuf;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// Answers leave in the order of their requests, as clients demand, and a read shows what its client wrote before it and nothing that it wrote after.
///
/// So changes that follow each other are under way together; a read waits for those before it, and those behind it wait for the read. A proof of who the client is
/// stands alone: what is behind it is asked as somebody else. On one event loop.
final class ReplyOrder {

    private final ArrayDeque<PendingRequest> requests = new ArrayDeque<>();

    /// Those at the end of [#requests] that have not begun.
    private final ArrayDeque<PendingRequest> waiting = new ArrayDeque<>();

    private final BooleanSupplier isWritable;
    private final IntPredicate mayWrite;
    private final Sender sender;
    private final Clock clock;

    /// Has begun, and nothing behind it may.
    private @Nullable PendingRequest exclusive;

    private boolean advancing;

    /// Of the writes that have not begun.
    private long waitingBytes;

    /// Takes the answers in order and owns them.
    interface Sender {

        /// @param latencyNanos since the request came
        void send(ByteBuf response, long latencyNanos);
    }

    /// @param isWritable whether the client takes its answers: what is read for one that does not
    ///     waits for [#advance]
    /// @param mayWrite whether the tree takes a write of that size now: if not, that waits for
    ///     [#advance], too
    ReplyOrder(Clock clock, BooleanSupplier isWritable, IntPredicate mayWrite, Sender sender) {
        this.isWritable = isWritable;
        this.mayWrite = mayWrite;
        this.clock = clock;
        this.sender = sender;
    }

    /// One request without an answer.
    static final class PendingRequest {
        private final long receivedNanos;
        private final boolean exclusive;
        private final @Nullable Supplier<ByteBuf> read;
        private final @Nullable Consumer<PendingRequest> starter;

        /// Of a write; 0 of all others.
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

        /// Hands in the answer of a change; [#advance] sends it. On the event loop.
        void complete(ByteBuf response) {
            if (discarded) {
                response.release();
            } else {
                reply = response;
            }
        }
    }

    /// @param response called when it is the request's turn
    void submitRead(Supplier<ByteBuf> response) {
        if (requests.isEmpty()) {
            sender.send(response.get(), 0);
        } else {
            add(new PendingRequest(clock.nanoTime(), false, response, null));
        }
    }

    /// @param starter called when no read is waiting before it; leads to [PendingRequest#complete]
    ///     some time
    void submitAsync(Consumer<PendingRequest> starter) {
        submitWrite(0, starter);
    }

    /// As a change, for one that goes to the tree: it begins when that takes it.
    ///
    /// @param bytes of its request
    void submitWrite(int bytes, Consumer<PendingRequest> starter) {
        PendingRequest request = new PendingRequest(clock.nanoTime(), false, null, starter);
        request.bytes = bytes;
        waitingBytes += bytes;
        add(request);
        advance();
    }

    /// As a change, but what comes before it is answered first, and nothing behind it begins before it is.
    void submitExclusive(Consumer<PendingRequest> starter) {
        add(new PendingRequest(clock.nanoTime(), true, null, starter));
        advance();
    }

    private void add(PendingRequest request) {
        requests.add(request);
        waiting.add(request);
    }

    /// Sends what can leave and begins what can begin.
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
        sender.send(first.reply, clock.nanoTime() - first.receivedNanos);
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

    /// Requests without an answer.
    int size() {
        return requests.size();
    }

    /// Of the writes that have not begun.
    long waitingBytes() {
        return waitingBytes;
    }

    /// Frees answers that will never leave.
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
