package io.mainstay.kernel.group.replica;

import java.util.function.Consumer;

/// Passes work to the driver thread and the apply thread of a raft group. Any thread.
public interface GroupExecutor {

    /// Runs `task` on the apply thread once `offset` is applied, or `failed` if that will not
    /// happen in this process.
    void whenApplied(long offset, Runnable task, Consumer<String> failed);

    /// Runs a task in the group's next driver iteration.
    void runOnDriver(Runnable task);

    /// Marks the group as active and wakes the driver.
    void wakeDriver();

    /// Runs a domain's callback on the calling thread and logs its exception, which must affect
    /// neither the group nor later callbacks.
    void runCallback(String description, Runnable callback);
}
