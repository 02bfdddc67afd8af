package io.mainstay.transactions.api;

import java.util.List;
import java.util.function.Consumer;

/// Topics of messages: a message whose step is `topic://name` goes to each subscriber that the topic has when the message is made. `done` is called once, on any thread, when the change is
/// durable. Thread-safe; nothing blocks.
public interface MessageTopics {

    String SCHEME = "topic";

    /// The scheme for a message of bytes, which its payload has in base64.
    String BYTES_SCHEME = "topic+bytes";

    int MAX_TOPICS = 1_000;
    int MAX_SUBSCRIBERS = 99;
    int MAX_REMARK_LENGTH = 300;

    /// By name.
    List<MessageTopic> all();

    /// Adds an address to a topic, which is made if need be. One that it has already gets the remark.
    void subscribe(String topic, String address, String remark, Consumer<MessageTopicOutcome> done);

    /// A topic stays when its last subscriber goes.
    void unsubscribe(String topic, String address, Consumer<MessageTopicOutcome> done);

    void delete(String topic, Consumer<MessageTopicOutcome> done);
}
