package io.mainstay.messaging.topology.state;

import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.ExchangeView.Routing;
import io.mainstay.messaging.api.PolicyView;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyChange.PutPermission;
import io.mainstay.messaging.api.TopologyChange.PutPolicy;
import io.mainstay.messaging.api.TopologyChange.PutUserLimit;
import io.mainstay.messaging.api.TopologyChange.PutVhost;
import io.mainstay.messaging.api.TopologyChange.PutVhostLimit;
import io.mainstay.messaging.api.TopologyVersions;
import io.mainstay.messaging.api.TopologyView.PermissionView;
import io.mainstay.messaging.api.TopologyView.TopicPermissionView;
import io.mainstay.messaging.api.UserLimit;
import io.mainstay.messaging.api.VhostProfile;
import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// The mutable state of the topology: everything that a snapshot contains.
final class TopologyState {

    /// The virtual host that exists initially.
    static final String DEFAULT_VHOST = "/";

    /// One log entry can create 2^16 queues before their ids run ahead of its offset.
    private static final int QUEUE_ID_BITS_PER_ENTRY = 16;

    final TreeMap<String, VhostState> vhosts = new TreeMap<>();
    final TopologyQueueIndex queues = new TopologyQueueIndex();
    final TreeMap<PermissionKey, PermissionView> permissions = new TreeMap<>();
    final TreeMap<TopicPermissionKey, TopicPermissionView> topicPermissions = new TreeMap<>();

    /// Never contains an empty map.
    final TreeMap<String, EnumMap<UserLimit, Long>> userLimits = new TreeMap<>();

    /// The raft offset of the last change.
    long revision;

    long lastQueueId;

    /// The virtual hosts whose view is stale. Derived state.
    final TreeSet<String> changedVhosts = new TreeSet<>();

    /// Whether the view of permissions is stale. Derived state.
    boolean permissionsChanged;

    /// Whether the view of user limits is stale. Derived state.
    boolean userLimitsChanged;

    TopologyState() {
        addVhost(DEFAULT_VHOST, VhostProfile.NONE.withDescription("Default virtual host"), 0);
    }

    void clear() {
        changedVhosts.addAll(vhosts.keySet());
        vhosts.clear();
        queues.clear();
        permissions.clear();
        topicPermissions.clear();
        permissionsChanged = true;
        userLimits.clear();
        userLimitsChanged = true;
    }

    @Nullable VhostState vhost(String name) {
        return vhosts.get(name);
    }

    /// Like [TopologyVersions#replacedBy], for the state that no view shows yet.
    @Nullable Long versionReplacedBy(TopologyChange change) {
        return switch (change) {
            case PutVhost put ->
                    vhost(put.name()) instanceof VhostState vhost
                            ? TopologyVersions.of(put.name(), vhost.profile())
                            : null;
            case PutPolicy put ->
                    vhost(put.vhost()) instanceof VhostState vhost
                                    && vhost.policies().find(put.name(), put.operator())
                                            instanceof PolicyView policy
                            ? TopologyVersions.of(policy)
                            : null;
            case PutPermission put ->
                    permissions.get(new PermissionKey(put.user(), put.vhost()))
                                    instanceof PermissionView permission
                            ? TopologyVersions.of(permission)
                            : null;
            case PutVhostLimit put ->
                    vhost(put.vhost()) instanceof VhostState vhost
                                    && vhost.limits().get(put.limit()) instanceof Long max
                            ? TopologyVersions.ofLimit(max)
                            : null;
            case PutUserLimit put ->
                    userLimits.get(put.user()) instanceof EnumMap<UserLimit, Long> limits
                                    && limits.get(put.limit()) instanceof Long max
                            ? TopologyVersions.ofLimit(max)
                            : null;
            default -> null;
        };
    }

    /// Adds a virtual host with the predeclared exchanges.
    ///
    /// @param offset the offset of the log entry that creates it
    void addVhost(String name, VhostProfile profile, long offset) {
        VhostState vhost = newVhost(name, profile);
        vhost.incarnation(offset);
        predeclare(vhost, "", "direct", Routing.DIRECT, false);
        predeclare(vhost, "amq.direct", "direct", Routing.DIRECT, false);
        predeclare(vhost, "amq.fanout", "fanout", Routing.FANOUT, false);
        predeclare(vhost, "amq.headers", "headers", Routing.HEADERS, false);
        predeclare(vhost, "amq.match", "headers", Routing.HEADERS, false);
        predeclare(vhost, "amq.rabbitmq.trace", "topic", Routing.TOPIC, true);
        predeclare(vhost, "amq.topic", "topic", Routing.TOPIC, false);
    }

    /// Adds a virtual host without any exchange.
    VhostState newVhost(String name, VhostProfile profile) {
        VhostState vhost = new VhostState(name, profile, queues);
        vhosts.put(name, vhost);
        changedVhosts.add(name);
        return vhost;
    }

    private static void predeclare(
            VhostState vhost, String name, String type, Routing routing, boolean internal) {
        vhost.add(
                new ExchangeView(
                        vhost.name(),
                        name,
                        type,
                        routing,
                        null,
                        true,
                        false,
                        internal,
                        FieldTable.EMPTY,
                        "",
                        ""));
    }

    /// Returns an id that no queue has had before.
    ///
    /// @param offset the offset of the log entry that declares the queue
    long newQueueId(long offset) {
        lastQueueId = Math.max(lastQueueId + 1, offset << QUEUE_ID_BITS_PER_ENTRY);
        return lastQueueId;
    }

    int exchangeCount() {
        return vhosts.values().stream().mapToInt(vhost -> vhost.exchanges().size()).sum();
    }

    int bindingCount() {
        return vhosts.values().stream().mapToInt(VhostState::bindingCount).sum();
    }

    record PermissionKey(String user, String vhost) implements Comparable<PermissionKey> {
        @Override
        public int compareTo(PermissionKey other) {
            int order = user.compareTo(other.user);
            return order == 0 ? vhost.compareTo(other.vhost) : order;
        }
    }

    record TopicPermissionKey(String user, String vhost, String exchange)
            implements Comparable<TopicPermissionKey> {
        @Override
        public int compareTo(TopicPermissionKey other) {
            int order = user.compareTo(other.user);
            order = order == 0 ? vhost.compareTo(other.vhost) : order;
            return order == 0 ? exchange.compareTo(other.exchange) : order;
        }
    }
}
