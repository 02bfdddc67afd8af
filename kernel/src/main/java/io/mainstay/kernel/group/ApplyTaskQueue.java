package io.mainstay.kernel.group;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// What is to run once a group has applied enough, in the order in which it came. Any thread adds; the apply thread runs, or whoever ends the group.
final class ApplyTaskQueue {

    private final Queue<Task> waiting = new ConcurrentLinkedQueue<>();
    private final BiConsumer<String, Runnable> guard;

    /// @param guard runs what somebody else gave us, given what it is for the log
    ApplyTaskQueue(BiConsumer<String, Runnable> guard) {
        this.guard = guard;
    }

    /// @param offset that has to be applied before, -1 for none
    /// @param onFailure told why instead, if that does not happen in this process
    void add(long offset, Runnable action, Consumer<String> onFailure) {
        waiting.add(new Task(offset, action, onFailure));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /// Runs what has become due.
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
