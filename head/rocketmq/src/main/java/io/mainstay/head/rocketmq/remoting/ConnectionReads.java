package io.mainstay.head.rocketmq.remoting;

import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.rocketmq.api.ReadThrottle;
import io.netty.channel.Channel;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// Limits the requests of one connection that load messages: a few at a time, and none while the client is not reading. Thread-safe; the state is confined to the event loop.
public final class ConnectionReads implements Executor {
    private static final int MAX_IN_FLIGHT = 16;

    /// A further large read starts only below this.
    private static final int MAX_LARGE_BYTES = 2 << 20;

    private final Channel channel;
    private final ResponseScheduler.Client responses;
    private final Deque<Supplier<CompletableFuture<?>>> waiting = new ArrayDeque<>();
    private int inFlight;

    /// The permits of the responses that wait for the socket.
    private final Deque<ResponseScheduler.Permit> unsent = new ArrayDeque<>();

    ConnectionReads(Channel channel, ResponseScheduler scheduler) {
        this.channel = channel;
        responses = scheduler.newClient(MAX_LARGE_BYTES, channel.eventLoop().ticker()::nanoTime);
    }

    ResponseScheduler.Client responses() {
        return responses;
    }

    @Override
    public void execute(Runnable task) {
        try {
            channel.eventLoop().execute(task);
        } catch (RejectedExecutionException _) {
            // The node is stopping, and has closed the connection.
        }
    }

    private void admit(Supplier<CompletableFuture<?>> read) {
        execute(
                () -> {
                    waiting.add(read);
                    startWaiting();
                });
    }

    /// Returns the throttle of one pull.
    ///
    /// @param responded completes once the pull's response is written
    public ReadThrottle throttleUntil(CompletableFuture<?> responded) {
        ResponseScheduler.Permit permit = responses.newPermit();
        var _ = responded.whenComplete((_, _) -> closeWhenSent(permit));
        return new ReadThrottle() {
            @Override
            public void execute(Runnable task) {
                ConnectionReads.this.execute(task);
            }

            @Override
            public void admit(Supplier<CompletableFuture<?>> read) {
                ConnectionReads.this.admit(read);
            }

            @Override
            public boolean tryAcquireLarge(int bytes, Runnable retry) {
                if (permit.tryAcquire(bytes)) {
                    return true;
                }
                var _ =
                        permit.granted()
                                .thenAccept(
                                        isOpen -> {
                                            if (isOpen) {
                                                retry.run();
                                            }
                                        });
                return false;
            }

            @Override
            public void releaseLarge() {
                permit.release();
            }
        };
    }

    private void closeWhenSent(ResponseScheduler.Permit permit) {
        if (permit.isHeld()) {
            execute(
                    () -> {
                        unsent.add(permit);
                        startWaiting();
                    });
        } else {
            permit.close();
        }
    }

    private boolean hasBacklog() {
        return channel.isActive() && !channel.isWritable();
    }

    /// Runs a whole request as one read.
    public <T> CompletableFuture<T> run(Supplier<CompletableFuture<T>> request) {
        CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        CompletableFuture<T> result = admitted.thenCompose(_ -> request.get());
        admit(
                () -> {
                    admitted.complete(true);
                    return result;
                });
        return result;
    }

    /// Requests still run after the connection has closed, so that they release their memory.
    void startWaiting() {
        while (!unsent.isEmpty() && !hasBacklog()) {
            unsent.removeFirst().close();
        }
        while (inFlight < MAX_IN_FLIGHT && !waiting.isEmpty() && !hasBacklog()) {
            CompletableFuture<?> read = waiting.removeFirst().get();
            inFlight++;
            var _ =
                    read.whenCompleteAsync(
                            (_, _) -> {
                                inFlight--;
                                startWaiting();
                            },
                            this);
        }
    }
}
