package io.mainstay.head.http.traffic;

import io.mainstay.head.base.traffic.FlowKey;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.http.traffic.MapVertexJson.Kind;
import io.mainstay.head.http.traffic.ServiceGraph.End;
import io.mainstay.topics.api.ConsumerGroupAdmin.Details;
import io.mainstay.topics.api.GroupLag;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Adds topics to a service map, with their producers, consumer groups and consumers.
///
/// A fetch request names no group. Its records count for a group only if that is the one group that
/// consumes the topic and has a member with the same client id and host.
final class TopicEdgeMapper {

    private record Client(String id, String host) {}

    /// @param lagByTopic -1 if the lag of a partition is unknown
    private record Group(End end, Map<String, Long> lagByTopic) {}

    private final ServiceGraph graph;
    private final ServiceMatcher matcher;
    private final Predicate<String> topicExists;
    private final Map<Client, List<Group>> groupsByMember = new HashMap<>();

    TopicEdgeMapper(ServiceGraph graph, ServiceMatcher matcher, Predicate<String> topicExists) {
        this.graph = graph;
        this.matcher = matcher;
        this.topicExists = topicExists;
    }

    void addAll(List<FlowReport> flows, List<Details> groups, List<GroupLag> lags) {
        Map<String, GroupLag> byName = new HashMap<>();
        lags.forEach(lag -> byName.put(lag.name(), lag));
        groups.forEach(group -> addGroup(group, byName.get(group.name())));
        Map<Client, Set<String>> users = new HashMap<>();
        for (FlowReport flow : flows) {
            FlowKey key = flow.key();
            if (key.kind() == FlowKind.TOPIC_WRITE && topicExists.test(key.target())) {
                graph.connect(matcher.client(key), topic(key.target()), MapEdgeJson.Kind.WRITE)
                        .add(flow);
            } else if (key.kind() == FlowKind.TOPIC_READ && topicExists.test(key.target())) {
                Client client = new Client(key.source(), key.host());
                users.computeIfAbsent(client, _ -> new HashSet<>()).add(key.user());
                addRead(client, flow);
            }
        }
        groupsByMember.forEach(
                (client, joined) ->
                        addMember(client, users.getOrDefault(client, Set.of()), joined));
    }

    /// @param measured `null` if the group's assignments or partitions were unavailable
    private void addGroup(Details details, @Nullable GroupLag measured) {
        Map<String, Long> lags = new HashMap<>();
        details.offsets().forEach(offset -> lags.put(offset.topic(), GroupLag.UNKNOWN));
        if (measured != null) {
            measured.byTopic().forEach((topic, lag) -> lags.put(topic, lag.records()));
        }
        lags.keySet().removeIf(topicExists.negate());
        Group group =
                new Group(End.of(MapVertexJson.of(Kind.CONSUMER_GROUP, details.name())), lags);
        lags.forEach(
                (name, lag) ->
                        graph.connect(topic(name), group.end, MapEdgeJson.Kind.READ).lag(lag));
        details.members().stream()
                .map(
                        member ->
                                new Client(
                                        member.client(),
                                        member.host().substring(member.host().indexOf('/') + 1)))
                .distinct()
                .forEach(
                        client ->
                                groupsByMember
                                        .computeIfAbsent(client, _ -> new ArrayList<>())
                                        .add(group));
    }

    private void addRead(Client client, FlowReport flow) {
        String name = flow.key().target();
        List<Group> candidates =
                groupsByMember.getOrDefault(client, List.of()).stream()
                        .filter(group -> group.lagByTopic.containsKey(name))
                        .toList();
        End from = topic(name);
        if (candidates.size() == 1) {
            End group = candidates.getFirst().end;
            graph.connect(from, group, MapEdgeJson.Kind.READ).add(flow);
            from = group;
        }
        graph.connect(from, matcher.client(flow.key()), MapEdgeJson.Kind.READ).add(flow);
    }

    /// @param users those that have fetched as this client; a group does not record a member's user
    private void addMember(Client client, Set<String> users, List<Group> groups) {
        End member =
                matcher.client(
                        client.id, users.size() == 1 ? users.iterator().next() : "", client.host);
        groups.forEach(group -> graph.connect(group.end, member, MapEdgeJson.Kind.READ));
    }

    private static End topic(String name) {
        return End.of(MapVertexJson.of(Kind.TOPIC, name));
    }
}
