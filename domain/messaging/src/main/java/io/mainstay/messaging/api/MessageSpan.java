package io.mainstay.messaging.api;

/// The tracing span of one step in a message's life. Calls after the span has ended are ignored.
/// Thread-safe and non-blocking.
public interface MessageSpan {

    /// Records the number of queues that a published message was routed to.
    void recordQueueCount(int queues);

    void end(Outcome outcome);

    /// Ends the span with an error.
    ///
    /// @param type a short, low-cardinality error type such as `NOT_FOUND`
    /// @param message a human-readable description
    void fail(String type, String message);

    /// The outcome of a step that did not fail.
    enum Outcome {
        /// Publish: stored in every target queue, with the requested durability.
        CONFIRMED("confirmed"),
        /// Publish: routed to no queue, and dropped without notifying the publisher.
        UNROUTABLE("unroutable"),
        /// Publish: routed to no queue, and returned to the publisher (`mandatory`).
        RETURNED("returned"),
        /// Publish: passed to the channel that waits for a direct reply.
        REPLIED("replied"),
        /// Publish: the transaction was rolled back.
        ROLLED_BACK("rolled_back"),
        /// Delivery: acked by the consumer.
        ACKED("acked"),
        /// Delivery: acked automatically when it was sent.
        AUTO_ACKED("auto_acked"),
        /// Delivery: requeued by the consumer, or because its channel closed. A queue with a
        /// delivery limit may then dead-letter the message.
        REQUEUED("requeued"),
        /// Delivery: rejected by the consumer, then dropped or dead-lettered.
        REJECTED("rejected"),
        /// Dead letter: stored in every queue that the dead letter exchange routed it to.
        DEAD_LETTERED("dead_lettered"),
        /// Dead letter: no queue accepted it.
        DROPPED("dropped");

        private final String label;

        Outcome(String label) {
            this.label = label;
        }

        /// The value that appears in traces.
        public String label() {
            return label;
        }
    }
}
