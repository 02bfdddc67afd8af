package io.mainstay.messaging.mqtt.service;

import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.state.MqttOutbox;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The leader's access to the topology and the queues. Calls and callbacks run on the leader's thread.
public interface MqttQueues {
    /// Waits until the other methods see every acknowledged change of the topology.
    ///
    /// @param done receives false if that cannot be determined
    void awaitTopology(Consumer<Boolean> done);

    boolean exists(VhostId vhost);

    /// Returns the ids of a message's target queues, by raft group. A queue that is retried alone has a negative key.
    Map<Integer, List<Long>> route(MqttOutbox.Entry entry);

    /// Publishes to those of the queues that still exist. `done` does not run before this returns.
    void publish(
            MqttApplicationMessage message,
            PublishId id,
            List<Long> queues,
            boolean parksIfFull,
            Consumer<QueueSession.PublishOutcome> done);

    /// Ends a [run][io.mainstay.messaging.api.OutgoingMessage#isInRun] for each raft group.
    void flush();

    /// Returns the queues that were declared for sessions and shared subscriptions, by owner.
    Map<Long, List<QueueView>> ownedQueues();

    /// Deletes a queue if it exists. A failure is ignored.
    void delete(String vhost, String queue);
}
