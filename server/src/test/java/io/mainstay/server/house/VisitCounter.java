package io.mainstay.server.house;

import java.util.function.LongConsumer;

/// The api of [ExampleDomain]: how often somebody was here.
interface VisitCounter {

    /// Counts one more, in the log; `done` gets the number, -1 if it cannot be counted now.
    void increment(LongConsumer done);

    long total();
}
