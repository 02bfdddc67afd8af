package io.mainstay.kernel.group.engine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Tasks that run, in submission order, once the group has applied a given offset. Any thread may
/// add tasks. The apply thread runs them; the thread that stops the group fails them.
final class ApplyTaskQueue {

    private final Queue<Task> waiting = new ConcurrentLinkedQueue<>();
    private final BiConsumer<String, Runnable> guard;

    /// @param guard runs a caller's callback and contains its exceptions; the string describes the
    ///     callback in the log
    ApplyTaskQueue(BiConsumer<String, Runnable> guard) {
        this.guard = guard;
    }

    /// @param offset the offset that must be applied first, or -1 for none
    /// @param onFailure receives the reason if this process will never apply that offset
    void add(long offset, Runnable action, Consumer<String> onFailure) {
        waiting.add(new Task(offset, action, onFailure));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Runs the tasks whose offset is applied.
    void runDue(long applied) {
        for (int i = waiting.isEmpty() ? 0 : waiting.size(); i > 0; i--) {
            Task task = waiting.poll();
            if (task == null) {
                return;
            }
            if (task.offset <= applied) {
                guard.accept("task", task.action);
            } else {
                waiting.add(task);
            }
        }
    }

    void failAll(String reason) {
        for (Task task = waiting.poll(); task != null; task = waiting.poll()) {
            Task failing = task;
            guard.accept("task", () -> failing.onFailure.accept(reason));
        }
    }

    private record Task(long offset, Runnable action, Consumer<String> onFailure) {}
}
