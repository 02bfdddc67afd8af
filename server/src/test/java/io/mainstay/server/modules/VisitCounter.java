package io.mainstay.server.modules;

import java.util.function.LongConsumer;

/// The API of [ExampleDomain]: counts visits.
interface VisitCounter {

    /// Increments the count through the raft log. `done` receives the new count, or -1 if the write
    /// is not possible now.
    void increment(LongConsumer done);

    long total();
}
