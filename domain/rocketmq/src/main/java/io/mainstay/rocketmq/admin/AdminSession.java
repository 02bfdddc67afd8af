package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.access.api.AuditLog;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.rocketmq.pop.PopConsumers;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/// The context of one administrative request.
///
/// @param user has the caller's namespace and permissions; the other parts check none
public record AdminSession(
        Broker broker,
        BrokerSession user,
        HeldRecords held,
        PopConsumers pops,
        QueueTruncator truncator,
        Clock clock) {

    TopicStore store() {
        return user.namespace().store();
    }

    /// Authorizes an operation of [KafkaAcl] on a topic, and finds it.
    public TopicView topic(byte operation, String name) {
        return await(user.topic(operation, name));
    }

    /// Returns the topics that the caller may see, by their RocketMQ names. Includes every acknowledged
    /// change.
    public SortedMap<String, TopicView> topics() {
        awaitCurrentMetadata();
        SortedMap<String, TopicView> topics = new TreeMap<>();
        for (TopicView topic : user.namespace().clientTopics()) {
            String name = RocketMqNames.clientTopic(topic.name());
            if (user.permissions().allowsTopic(KafkaAcl.DESCRIBE, name)) {
                topics.put(name, topic);
            }
        }
        return topics;
    }

    void awaitCurrentMetadata() {
        if (!await(store().awaitCurrentTopics())) {
            throw BrokerException.unavailable("This node cannot reach a majority of the cluster");
        }
    }

    /// Reads about 1 MiB, and misses no acknowledged message.
    PullResult read(TopicView topic, int queue, long offset, int maxMessages) {
        return await(
                broker.reader()
                        .readCurrent(
                                new PullRequest(
                                        topic,
                                        queue,
                                        offset,
                                        maxMessages,
                                        1 << 20,
                                        MessageFilter.ALL,
                                        0)));
    }

    /// Returns the store time of the first message from an offset on; 0 if there is none.
    public long storedMs(TopicView topic, int queue, long offset) {
        List<StoredMessage> found =
                offset < 0 ? List.of() : read(topic, queue, offset, 1).messages();
        return found.isEmpty() ? 0 : found.getFirst().storedMs();
    }

    /// Makes a change, and writes its outcome to the audit log.
    <T> T audited(String action, Supplier<T> change) {
        String outcome = "failed";
        try {
            T result = change.get();
            outcome = "done";
            return result;
        } finally {
            AuditLog.log(
                    user.permissions().user().name(),
                    action + " in namespace '" + user.namespace().name() + "'",
                    outcome);
        }
    }
}
