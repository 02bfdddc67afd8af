package io.mainstay.example.amqp;

/// The JSON body of an order message.
///
/// @param id stays the same when the order is resent
/// @param kind determines the outcome of its payment
record Order(String id, Kind kind) {

    enum Kind {
        PLAIN,
        /// Fails twice and then succeeds.
        FLAKY,
        /// Always fails.
        POISON
    }
}
