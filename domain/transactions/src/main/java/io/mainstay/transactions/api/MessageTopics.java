package io.mainstay.transactions.api;

import io.mainstay.common.Result;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Manages the topics of transactional messages. A message step `topic://name` is sent to each
/// subscriber that the topic has when the message is created.
///
/// `done` is called once, on any thread, when the change is durable. Thread-safe and non-blocking.
public interface MessageTopics {

    String SCHEME = "topic";

    /// The scheme for a binary message, whose payload is in base64.
    String BYTES_SCHEME = "topic+bytes";

    int MAX_TOPICS = 1_000;
    int MAX_SUBSCRIBERS = 99;
    int MAX_REMARK_LENGTH = 300;

    /// Returns all topics, sorted by name.
    CompletableFuture<List<MessageTopic>> all();

    /// Adds an address to a topic, and creates the topic if necessary. If the address is subscribed
    /// already, updates its remark.
    void subscribe(
            String topic, String address, String remark, Consumer<Result<Result.Empty>> done);

    /// Removes an address from a topic. The topic remains even if it has no subscribers left.
    void unsubscribe(String topic, String address, Consumer<Result<Result.Empty>> done);

    void delete(String topic, Consumer<Result<Result.Empty>> done);
}
