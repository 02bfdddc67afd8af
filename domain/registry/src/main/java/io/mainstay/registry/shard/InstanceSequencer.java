package io.mainstay.registry.shard;

import io.mainstay.registry.api.InstanceKey;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/// Runs the asynchronous steps of each instance one after another. Thread-safe.
public final class InstanceSequencer {

    /// The steps behind the running one. Guarded by this object.
    private final Map<InstanceKey, Queue<Consumer<Runnable>>> waiting = new HashMap<>();

    /// @param step gets a callback, which it must run once, when the next step may begin
    public void run(InstanceKey key, Consumer<Runnable> step) {
        synchronized (this) {
            Queue<Consumer<Runnable>> queue = waiting.putIfAbsent(key, new ArrayDeque<>(1));
            if (queue != null) {
                queue.add(step);
                return;
            }
        }
        runFrom(key, step);
    }

    /// Loops over steps that end at once, so that the stack stays flat.
    private void runFrom(InstanceKey key, @Nullable Consumer<Runnable> first) {
        for (Consumer<Runnable> step = first; step != null; step = next(key)) {
            AtomicBoolean isSecond = new AtomicBoolean();
            step.accept(
                    () -> {
                        if (isSecond.getAndSet(true)) {
                            runFrom(key, next(key));
                        }
                    });
            if (!isSecond.getAndSet(true)) {
                return;
            }
        }
    }

    private synchronized @Nullable Consumer<Runnable> next(InstanceKey key) {
        Consumer<Runnable> step = Objects.requireNonNull(waiting.get(key)).poll();
        if (step == null) {
            waiting.remove(key);
        }
        return step;
    }
}
