package io.mainstay.transactions.api;

import java.util.List;
import java.util.function.Consumer;

/// Jobs. Each time one is due it becomes a transaction with one branch, whose name follows from job and time: so it is called once however often nodes fail, and again until it
/// answers. `done` is called once, on any thread. Thread-safe; nothing blocks.
public interface JobScheduler {

    int MAX_JOBS = 10_000;
    int MAX_PAYLOAD_CHARS = 64 << 10;

    /// By name.
    List<ScheduledJob> all();

    /// Makes a job, or replaces the one of that name. `nextMs` and what follows it are found here.
    void put(ScheduledJob job, Consumer<JobOutcome> done);

    void remove(String name, Consumer<JobOutcome> done);
}
