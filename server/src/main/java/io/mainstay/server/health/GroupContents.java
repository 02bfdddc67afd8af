package io.mainstay.server.health;

import io.mainstay.common.NodeServices;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.registry.service.RegistryService;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Names the queues, topics, Redis namespaces and registry slots that are stored in raft groups.
@FunctionalInterface
public interface GroupContents {
    int MAX_LISTED = 5;

    // The beginnings of the entries.
    String QUEUE = "queue ";
    String TOPIC = "topic ";
    String KEYS = "Redis keys of ";
    String REGISTRY = "a part of the service registry";

    /// Returns entries such as `queue orders`. A topic counts if any of its partitions does.
    List<String> in(Collection<Integer> groups);

    /// Returns the queues in a node's own `single` group, which cannot move to another node.
    default List<String> pinnedTo(int node) {
        return in(List.of(GroupKind.SINGLE.id(node)));
    }

    static GroupContents of(NodeServices services) {
        return groups -> {
            Stream<String> queues =
                    services.get(Messaging.class).topology().view().vhosts().stream()
                            .flatMap(vhost -> vhost.queues().stream())
                            .filter(queue -> groups.contains(queue.group()))
                            .map(queue -> QUEUE + queue.name());
            Stream<String> topics =
                    services.get(TopicNamespaces.class).allTopics().stream()
                            .filter(topic -> !Collections.disjoint(groups, topic.raftGroups()))
                            .map(topic -> TOPIC + topic.name());
            Stream<String> keys =
                    services.find(KeyspaceService.class).stream()
                            .flatMap(keyspace -> keyspace.namespacesIn(groups).stream())
                            .map(namespace -> KEYS + namespace);
            Stream<String> registry =
                    services
                            .find(RegistryService.class)
                            .filter(each -> each.slotsIn(groups) > 0)
                            .stream()
                            .map(_ -> REGISTRY);
            return Stream.of(queues, topics, keys, registry).flatMap(names -> names).toList();
        };
    }

    /// Joins the first few entries for a message.
    static String abbreviate(List<?> all) {
        return abbreviate(all, MAX_LISTED);
    }

    static String abbreviate(List<?> all, int max) {
        return all.stream().limit(max).map(String::valueOf).collect(Collectors.joining(", "))
                + (all.size() > max ? " and %d more".formatted(all.size() - max) : "");
    }
}
