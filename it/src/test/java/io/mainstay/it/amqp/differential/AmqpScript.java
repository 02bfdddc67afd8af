package io.mainstay.it.amqp.differential;

import java.util.List;

/// A script for [ScriptClient].
///
/// @param prefix the prefix of every name; omitted from outcomes
/// @param counted which queue counts are compared
/// @param settleMs how long to wait for a step's delayed effects, such as message expiry and stream
///     reads
/// @param comparesErrorTexts whether error texts are compared as well as reply codes
/// @param policies the names of policies that the script may leave behind
record AmqpScript(
        long seed,
        String prefix,
        List<String> queues,
        List<String> exchanges,
        List<String> policies,
        List<ScriptChannel.Mode> modes,
        boolean comparesErrorTexts,
        ComparedCounts counted,
        long settleMs,
        List<ScriptStep> steps) {

    /// The queue counts that are compared.
    enum ComparedCounts {
        ALL,
        /// Message counts only: RabbitMQ 3.10 counts holders of a quorum queue's unacked messages
        /// as consumers.
        MESSAGES,
        /// No counts: RabbitMQ updates a stream's message count only periodically.
        NOTHING
    }

    /// Returns the steps with the prefix removed from their descriptions.
    static List<ScriptStep> withoutPrefix(String prefix, List<ScriptStep> steps) {
        return steps.stream()
                .map(step -> new ScriptStep(step.text().replace(prefix, ""), step.action()))
                .toList();
    }
}
