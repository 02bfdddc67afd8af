package io.mainstay.head.rocketmq.client;

import io.mainstay.head.rocketmq.remoting.RemotingCall;
import io.mainstay.rocketmq.api.MessageFilter;
import io.netty.util.AttributeKey;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/// The state of one connection in one consumer group, from its latest heartbeat. Thread-safe.
final class ConsumerState {
    private static final AttributeKey<Map<String, ConsumerState>> BY_GROUP =
            AttributeKey.valueOf(ConsumerState.class, "groups");

    /// How often an unchanged offset is skipped. Clients repeat it every 5 s, and a stored one expires unless it is renewed.
    private static final int MAX_SKIPS = 12;

    /// @param version increases when the client changes the subscription
    /// @param replaced the filter of the previous heartbeat, if it was different
    record Filter(MessageFilter filter, long version, @Nullable Filter replaced) {
        Filter after(@Nullable Filter previous) {
            return previous == null || previous.filter.equals(filter)
                    ? this
                    : new Filter(
                            filter, version, new Filter(previous.filter, previous.version, null));
        }
    }

    private record Committed(long offset, int skips) {}

    /// By topic.
    volatile Map<String, Filter> filters = Map.of();

    /// Whether the client has requested queue locks.
    volatile boolean isOrderly;

    /// By partition id.
    private final Map<Long, Committed> committed = new ConcurrentHashMap<>();

    /// Returns a blank state that is not kept if the client has not joined the group. Event loop.
    static ConsumerState of(RemotingCall call, String group) {
        return Objects.requireNonNullElseGet(
                groupsOf(call).get(keyOf(call, group)), ConsumerState::new);
    }

    static ConsumerState create(RemotingCall call, String group) {
        return groupsOf(call).computeIfAbsent(keyOf(call, group), _ -> new ConsumerState());
    }

    static void remove(RemotingCall call, String group) {
        groupsOf(call).remove(keyOf(call, group));
    }

    /// Forgets the groups that a heartbeat no longer names.
    static void retain(RemotingCall call, Set<String> groups) {
        groupsOf(call)
                .keySet()
                .retainAll(
                        groups.stream()
                                .map(group -> keyOf(call, group))
                                .collect(Collectors.toSet()));
    }

    private static String keyOf(RemotingCall call, String group) {
        return call.session().namespace().name() + '/' + group;
    }

    private static Map<String, ConsumerState> groupsOf(RemotingCall call) {
        var attribute = call.connection().channel().attr(BY_GROUP);
        if (attribute.get() == null) {
            attribute.set(new HashMap<>());
        }
        return attribute.get();
    }

    /// Takes the filters of a heartbeat, by topic. Event loop.
    void setFilters(Map<String, Filter> latest) {
        Map<String, Filter> next = new HashMap<>(latest);
        next.replaceAll((topic, each) -> each.after(filters.get(topic)));
        filters = next;
    }

    /// Whether a commit can be skipped, because this connection has recently stored the same offset.
    boolean skipsCommit(long partition, long offset) {
        return committed.computeIfPresent(
                        partition,
                        (_, last) ->
                                last.offset == offset && last.skips < MAX_SKIPS
                                        ? new Committed(offset, last.skips + 1)
                                        : null)
                != null;
    }

    void onCommitted(long partition, long offset) {
        committed.put(partition, new Committed(offset, 0));
    }

    /// The client starts over in a queue, whose offset others may have changed.
    void forgetCommit(long partition) {
        committed.remove(partition);
    }
}
