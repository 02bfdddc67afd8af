package io.mainstay.kernel.group.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/// Tests which thread does the work: the owner, or an inline worker at the end of its own
/// iteration.
class WorkSignalTest {

    private final WorkSignal signal = new WorkSignal();
    private final Queue<Runnable> afterIteration = new ArrayDeque<>();
    private boolean inlineAllowed = true;
    private int done;

    @BeforeEach
    void allowInlineWork() {
        signal.allowInlineWork(() -> inlineAllowed, () -> done++);
    }

    private void endIteration() {
        for (Runnable task = afterIteration.poll(); task != null; task = afterIteration.poll()) {
            task.run();
        }
    }

    @Test
    void inlineWorkerRunsTheWorkOncePerIteration() {
        signal.registerInlineWorker(afterIteration::add);
        signal.wake();
        signal.wake();
        assertThat(done).isZero();
        assertThat(afterIteration).hasSize(1);
        endIteration();
        assertThat(done).isEqualTo(1);
        assertThat(signal.consumeSignal()).isFalse();
        signal.wake();
        endIteration();
        assertThat(done).isEqualTo(2);
    }

    @Test
    void inlineWorkerRunsOnlyWorkThatTheOwnerHasNotDone() {
        signal.registerInlineWorker(afterIteration::add);
        signal.wake();
        assertThat(signal.consumeSignal()).isTrue();
        endIteration();
        assertThat(done).isZero();
        signal.wake();
        assertThat(signal.consumeSignal()).isTrue();
        signal.wake();
        endIteration();
        assertThat(done).isEqualTo(1);
    }

    @Test
    void inlineWorkerLeavesWorkToABusyOwner() throws InterruptedException {
        signal.registerInlineWorker(afterIteration::add);
        CountDownLatch working = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        Thread thread =
                new Thread(
                        () ->
                                signal.runExclusively(
                                        () -> {
                                            working.countDown();
                                            await(mayEnd);
                                        }));
        thread.start();
        await(working);
        signal.wake();
        endIteration();
        assertThat(done).isZero();
        assertThat(signal.consumeSignal()).isTrue();
        mayEnd.countDown();
        thread.join();
    }

    /// Starts the owner thread. Its first iteration counts down `working` and blocks until
    /// `mayEnd`; later iterations are only counted.
    private Thread started(
            AtomicInteger iterations, CountDownLatch working, CountDownLatch mayEnd) {
        Thread thread =
                new Thread(
                        () -> {
                            signal.onThreadStarted();
                            while (!signal.isStopping()) {
                                signal.runIteration(
                                        () -> {
                                            if (iterations.getAndIncrement() == 0) {
                                                working.countDown();
                                                await(mayEnd);
                                            }
                                            return 0;
                                        });
                                signal.await(TimeUnit.HOURS.toNanos(1));
                            }
                            signal.onThreadStopped();
                        });
        thread.start();
        await(working);
        return thread;
    }

    private void awaitIdle(Thread thread) throws InterruptedException {
        while (LockSupport.getBlocker(thread) != signal) {
            Thread.sleep(1);
        }
    }

    @Test
    void wakingABusyOwnerCausesOneMoreIteration() throws InterruptedException {
        AtomicInteger iterations = new AtomicInteger();
        CountDownLatch mayEnd = new CountDownLatch(1);
        Thread thread = started(iterations, new CountDownLatch(1), mayEnd);
        signal.wake();
        signal.wake();
        mayEnd.countDown();
        awaitIdle(thread);
        assertThat(iterations).hasValue(2);
        signal.wake();
        while (iterations.get() == 2) {
            Thread.sleep(1);
        }
        assertThat(signal.stop()).isTrue();
        thread.join();
    }

    @Test
    void workClaimedWhileTheOwnerIsBusyIsLeftToTheInlineWorker() throws InterruptedException {
        AtomicInteger iterations = new AtomicInteger();
        CountDownLatch mayEnd = new CountDownLatch(1);
        Thread thread = started(iterations, new CountDownLatch(1), mayEnd);
        signal.registerInlineWorker(afterIteration::add);
        signal.wake();
        mayEnd.countDown();
        awaitIdle(thread);
        assertThat(iterations).hasValue(1);
        endIteration();
        assertThat(done).isEqualTo(1);
        assertThat(signal.stop()).isTrue();
        thread.join();
    }

    private static void await(CountDownLatch latch) {
        try {
            assertThat(latch.await(1, TimeUnit.MINUTES)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void unregisteredThreadWakesTheOwner() {
        signal.wake();
        assertThat(signal.consumeSignal()).isTrue();
        signal.registerInlineWorker(afterIteration::add);
        inlineAllowed = false;
        signal.wake();
        assertThat(afterIteration).isEmpty();
        assertThat(signal.consumeSignal()).isTrue();
    }

    @Test
    void inlineWorkerThatShutsDownWakesTheOwner() {
        signal.registerInlineWorker(
                task -> {
                    throw new RejectedExecutionException();
                });
        signal.wake();
        assertThat(signal.consumeSignal()).isTrue();
    }
}
