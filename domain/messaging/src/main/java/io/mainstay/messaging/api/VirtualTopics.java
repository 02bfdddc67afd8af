package io.mainstay.messaging.api;

import io.mainstay.common.Result;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// ActiveMQ's virtual topics: the queue `Consumer.GROUP.VirtualTopic.NAME` receives the messages of the topic `VirtualTopic.NAME`, whichever protocol declares it.
public final class VirtualTopics {

    private static final Pattern QUEUE = Pattern.compile("Consumer\\.[^.]+\\.(VirtualTopic\\..+)");

    private VirtualTopics() {}

    /// Returns `null` for the name of any other queue.
    public static @Nullable JmsDestination topicOf(String queue) {
        Matcher name = QUEUE.matcher(queue);
        return name.matches() ? new JmsDestination(JmsDestination.Kind.TOPIC, name.group(1)) : null;
    }

    /// Applies a user's change. If it declares such a queue and that has no bindings, also binds it.
    ///
    /// @param mayBind checks the user's permissions, on the calling thread
    public static CompletableFuture<Result<TopologyUpdate>> change(
            Topology topology, TopologyChange change, Predicate<TopologyChange.Bind> mayBind) {
        if (!(change instanceof TopologyChange.DeclareQueue queue
                && topicOf(queue.name()) instanceof JmsDestination topic
                && topology.view().vhost(queue.vhost()) instanceof VhostView vhost
                && vhost.bindingsTo(queue.name(), false).isEmpty()
                && queue.arguments().get("x-topic") == null)) {
            return topology.change(change);
        }
        var bind =
                new TopologyChange.Bind(
                        queue.vhost(),
                        topic.exchange(),
                        queue.name(),
                        false,
                        topic.bindingKey(),
                        FieldTable.EMPTY);
        boolean isPermitted = mayBind.test(bind);
        return topology.change(change)
                .thenCompose(
                        declared ->
                                isPermitted && declared.isApplied()
                                        ? topology.change(bind)
                                                .thenApply(
                                                        bound ->
                                                                bound.isApplied()
                                                                        ? declared
                                                                        : bound)
                                        : CompletableFuture.completedFuture(declared));
    }
}
