package io.mainstay.rocketmq.broker;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.ClientChannel;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.broker.ClientRpcs.ClientRequest;
import io.mainstay.rocketmq.broker.ClientRpcs.PullOffset;
import io.mainstay.rocketmq.broker.ClientRpcs.Sighting;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tracks the groups of this node's clients, and combines them with those of the other nodes. Membership is not replicated: heartbeats rebuild it. Thread-safe.
public final class ClientRegistry {
    private static final long MEMBER_TIMEOUT_MS = 120_000;

    /// Bounds the effect of a lost notification.
    private static final long VIEW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long MAX_CLIENT_BYTES = 4 << 20;

    private final PeerRpc rpc;
    private final MemoryPool memory;
    private final Clock clock;
    private final Predicate<GroupKey> isNotified;

    // All other fields are guarded by this object.
    private final Map<GroupKey, Group> groups = new HashMap<>();
    private final Map<ClientChannel, Client> clients = new HashMap<>();
    private final FormerMembers formerMembers;

    /// The groups whose members are notified at the next tick; true if the other nodes are too.
    private final Map<GroupKey, Boolean> changed = new HashMap<>();

    record Registration(
            ClientChannel channel,
            BrokerPermissions permissions,
            GroupMember member,
            long heartbeatNanos) {}

    private static final class Group {
        final Map<ClientChannel, Registration> members = new LinkedHashMap<>();

        /// By member and partition id.
        final Map<ClientChannel, Map<Long, QueueProgress>> progress = new HashMap<>();

        @Nullable CompletableFuture<GroupView> view;
        long viewNanos;

        /// Whether the latest view had several cohorts, and when such a view was last replaced.
        volatile boolean isMixed;

        @Nullable Long mixedUntilNanos;
        volatile @Nullable GroupView lastMixed;
    }

    private static final class Client {
        final Set<GroupKey> groups = new HashSet<>();
        long bytes;
    }

    ClientRegistry(PeerRpc rpc, Clock clock, MemoryPool memory, Predicate<GroupKey> isNotified) {
        this.isNotified = isNotified;
        this.memory = memory;
        this.rpc = rpc;
        this.clock = clock;
        formerMembers = new FormerMembers(memory, clock);
        rpc.serve(ClientRpcs.MEMBERS, (_, key, done) -> done.accept(sightings(key)));
        rpc.serve(
                ClientRpcs.PULL_OFFSETS,
                (_, request, done) -> done.accept(localPullOffsets(request)));
        rpc.serve(
                ClientRpcs.MEMBERS_CHANGED,
                (_, key, done) -> {
                    onChanged(key, false);
                    done.accept(true);
                });
        rpc.serve(
                ClientRpcs.CLIENT_REQUEST,
                (_, request, done) ->
                        requestLocal(request).exceptionally(_ -> new byte[0]).thenAccept(done));
    }

    /// Estimates the heap of a membership, with its parsed filters.
    private static long bytesOf(GroupMember member) {
        return 1_024
                + member.subscriptions().stream()
                        .mapToLong(
                                each ->
                                        256
                                                + each.topic().length()
                                                + 16L * each.expression().length())
                        .sum();
    }

    synchronized void join(
            GroupKey key,
            ClientChannel channel,
            BrokerPermissions permissions,
            GroupMember member) {
        GroupMember.checkClientId(member.clientId());
        formerMembers.remove(key, channel);
        GroupMember previous = memberOf(key, channel);
        long growth = bytesOf(member) - (previous == null ? 0 : bytesOf(previous));
        Client client = Objects.requireNonNullElseGet(clients.get(channel), Client::new);
        if (growth > 0
                && client.bytes + growth + formerMembers.bytesOf(channel) > MAX_CLIENT_BYTES) {
            formerMembers.removeAll(channel);
        }
        if (growth <= 0) {
            // The heartbeat of a known member is accepted even above the limit.
            memory.add(growth);
        } else if (client.bytes + growth > MAX_CLIENT_BYTES || !memory.tryAdd(growth)) {
            throw BrokerException.denied(
                    "Groups and subscriptions may use %d bytes for each connection, and %d on this node"
                            .formatted(MAX_CLIENT_BYTES, memory.limitBytes()));
        }
        client.bytes += growth;
        client.groups.add(key);
        clients.put(channel, client);
        groups.computeIfAbsent(key, _ -> new Group())
                .members
                .put(channel, new Registration(channel, permissions, member, clock.nanoTime()));
        if (!member.equals(previous)) {
            onChanged(key, true);
        }
    }

    synchronized @Nullable GroupMember memberOf(GroupKey key, ClientChannel channel) {
        return groups.get(key) instanceof Group group
                        && group.members.get(channel) instanceof Registration found
                ? found.member
                : null;
    }

    synchronized FormerMembers.@Nullable Entry formerMemberOf(GroupKey key, ClientChannel channel) {
        return formerMembers.find(key, channel);
    }

    /// Returns a member's progress by partition id.
    synchronized Map<Long, QueueProgress> progressOf(GroupKey key, ClientChannel channel) {
        return groups.get(key) instanceof Group group
                ? Map.copyOf(group.progress.getOrDefault(channel, Map.of()))
                : Map.of();
    }

    /// Makes a consumer one of the [FormerMembers].
    ///
    /// @param readers see [FormerMembers.Entry]
    synchronized void unregister(
            GroupKey key, ClientChannel channel, Map<String, List<Integer>> readers) {
        if (memberOf(key, channel) instanceof GroupMember member) {
            Map<Long, QueueProgress> queues = progressOf(key, channel);
            leave(key, channel);
            long bytes = bytesOf(member) + QueueProgress.BYTES * queues.size();
            formerMembers.add(key, channel, member, readers, queues, bytes);
        }
    }

    /// Removes a client from all groups.
    public synchronized void leave(ClientChannel channel) {
        formerMembers.removeAll(channel);
        if (clients.get(channel) instanceof Client client) {
            List.copyOf(client.groups).forEach(key -> leave(key, channel));
        }
    }

    synchronized void leave(GroupKey key, ClientChannel channel) {
        if (groups.get(key) instanceof Group group
                && clients.get(channel) instanceof Client client
                && group.members.remove(channel) instanceof Registration left) {
            memory.release(bytesOf(left.member));
            client.bytes -= bytesOf(left.member);
            client.groups.remove(key);
            if (client.groups.isEmpty()) {
                clients.remove(channel);
            }
            if (group.progress.remove(channel) instanceof Map<Long, QueueProgress> queues) {
                memory.release(QueueProgress.BYTES * queues.size());
            }
            if (group.members.isEmpty()) {
                groups.remove(key);
            }
            onChanged(key, true);
        }
    }

    /// Makes the group's members rebalance.
    synchronized void onChanged(GroupKey key, boolean isLocal) {
        if (groups.get(key) instanceof Group group) {
            group.view = null;
        }
        if (!key.ofProducers()) {
            changed.merge(key, isLocal, Boolean::logicalOr);
        }
    }

    void notifyChanges() {
        Map<GroupKey, Boolean> due;
        synchronized (this) {
            due = Map.copyOf(changed);
            changed.clear();
        }
        due.forEach(
                (key, isLocal) -> {
                    if (isLocal) {
                        rpc.transport()
                                .others()
                                .forEach(
                                        node ->
                                                rpc.call(
                                                        node,
                                                        ClientRpcs.MEMBERS_CHANGED,
                                                        key,
                                                        _ -> {}));
                    }
                    if (isNotified.test(key)) {
                        local(key).forEach(each -> each.channel.onMembersChanged(key.name()));
                    }
                });
    }

    synchronized void expireMembers() {
        formerMembers.expire();
        for (GroupKey key : List.copyOf(groups.keySet())) {
            local(key).stream()
                    .filter(each -> ageMs(each) > MEMBER_TIMEOUT_MS)
                    .forEach(each -> leave(key, each.channel));
        }
    }

    private long ageMs(Registration registration) {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - registration.heartbeatNanos);
    }

    synchronized List<Registration> local(GroupKey key) {
        return groups.get(key) instanceof Group group
                ? List.copyOf(group.members.values())
                : List.of();
    }

    /// Returns the consumers at this node, by the [subject][HealthChecks#subject] of their group.
    public synchronized Map<String, List<GroupMember>> localConsumers() {
        Map<String, List<GroupMember>> byGroup = new HashMap<>();
        groups.keySet().stream()
                .filter(key -> !key.ofProducers())
                .forEach(
                        key ->
                                byGroup.put(
                                        HealthChecks.subject(key.namespace(), key.name()),
                                        local(key).stream().map(Registration::member).toList()));
        return byGroup;
    }

    /// Returns a namespace's producers at this node, by group.
    public synchronized Map<String, List<GroupMember>> localProducers(String namespace) {
        Map<String, List<GroupMember>> byGroup = new TreeMap<>();
        for (GroupKey key : groups.keySet()) {
            // Only the broker's own groups have a colon.
            if (key.ofProducers()
                    && key.namespace().equals(namespace)
                    && !key.name().contains(":")) {
                byGroup.put(key.name(), local(key).stream().map(Registration::member).toList());
            }
        }
        return byGroup;
    }

    private List<Sighting> sightings(GroupKey key) {
        return local(key).stream().map(each -> new Sighting(each.member, ageMs(each))).toList();
    }

    /// Returns the members at all reachable nodes, from a cache that their changes invalidate.
    CompletableFuture<GroupView> view(GroupKey key) {
        CompletableFuture<GroupView> view = new CompletableFuture<>();
        synchronized (this) {
            if (groups.get(key) instanceof Group group) {
                if (group.view != null && clock.nanoTime() - group.viewNanos < VIEW_NANOS) {
                    return group.view;
                }
                group.view = view;
                group.viewNanos = clock.nanoTime();
                if (group.isMixed) {
                    group.mixedUntilNanos = group.viewNanos;
                }
                var _ =
                        view.thenAccept(
                                next -> {
                                    if (next.isMixed()) {
                                        group.lastMixed = next;
                                    }
                                    group.isMixed = next.isMixed();
                                });
            }
        }
        var _ =
                members(key)
                        .thenApply(members -> view.complete(new GroupView(key.name(), members)))
                        .exceptionally(view::completeExceptionally);
        return view;
    }

    /// Whether the group's members had different subscriptions a few seconds ago.
    synchronized boolean wasMixed(GroupKey key) {
        return groups.get(key) instanceof Group group
                && group.mixedUntilNanos instanceof Long nanos
                && clock.nanoTime() - nanos < VIEW_NANOS;
    }

    /// Returns the last view with different subscriptions, if the group [#wasMixed].
    synchronized @Nullable GroupView recentMixedView(GroupKey key) {
        return wasMixed(key) && groups.get(key) instanceof Group group ? group.lastMixed : null;
    }

    /// Returns a member's progress in a queue. It is blank, and is not kept, for other clients.
    ///
    /// @throws BrokerException if the node has no memory for it
    synchronized QueueProgress progress(GroupKey key, ClientChannel channel, long partition) {
        if (!(groups.get(key) instanceof Group group) || !group.members.containsKey(channel)) {
            return new QueueProgress(clock);
        }
        return group.progress
                .computeIfAbsent(channel, _ -> new HashMap<>())
                .computeIfAbsent(
                        partition,
                        _ -> {
                            if (!memory.tryAdd(QueueProgress.BYTES)) {
                                throw BrokerException.unavailable(
                                        "Groups, subscriptions and their queues may use %d bytes on this node"
                                                .formatted(memory.limitBytes()));
                            }
                            return new QueueProgress(clock);
                        });
    }

    /// Returns the member at this node that has pulled from a queue last, of those that have reached an offset.
    synchronized @Nullable Registration latestPuller(GroupKey key, long partition, long offset) {
        if (!(groups.get(key) instanceof Group group)) {
            return null;
        }
        Registration latest = null;
        long latestAgeNanos = Long.MAX_VALUE;
        for (var each : group.progress.entrySet()) {
            if (each.getValue().get(partition) instanceof QueueProgress progress
                    && progress.hasReached(offset)
                    && progress.pullAgeNanos() < latestAgeNanos) {
                latest = group.members.get(each.getKey());
                latestAgeNanos = progress.pullAgeNanos();
            }
        }
        return latest;
    }

    /// Notes that one of a client's pull consumers is about to seek in a queue.
    synchronized void onSeekAnnounced(ClientChannel channel, long partition) {
        if (clients.get(channel) instanceof Client client) {
            for (GroupKey key : client.groups) {
                if (memberOf(key, channel) instanceof GroupMember member
                        && member.kind() == GroupMember.Kind.PULL) {
                    progress(key, channel, partition).onSeekAnnounced();
                }
            }
        }
    }

    private synchronized List<PullOffset> localPullOffsets(ClientRpcs.GroupTopic request) {
        List<PullOffset> found = new ArrayList<>();
        if (groups.get(request.group()) instanceof Group group) {
            for (Map<Long, QueueProgress> queues : group.progress.values()) {
                queues.forEach(
                        (partition, progress) -> {
                            if (TopicView.numberOf(partition) == request.topic()) {
                                progress.pullOffset(TopicView.indexOf(partition))
                                        .ifPresent(found::add);
                            }
                        });
            }
        }
        return found;
    }

    /// Returns the offset after the latest pull in each queue.
    CompletableFuture<Map<Integer, Long>> pullOffsets(ClientRpcs.GroupTopic request) {
        CompletableFuture<Stream<PullOffset>> all = new CompletableFuture<>();
        rpc.callAll(
                ClientRpcs.PULL_OFFSETS,
                request,
                responses ->
                        all.complete(responses.byNode().values().stream().flatMap(List::stream)));
        return all.thenApply(
                pulls ->
                        pulls.sorted(Comparator.comparingLong(PullOffset::ageMs))
                                .collect(
                                        Collectors.toMap(
                                                PullOffset::queue,
                                                PullOffset::offset,
                                                (latest, _) -> latest)));
    }

    /// Notes a reset for this node's push consumers and former members.
    synchronized void onReset(ClientRpcs.OffsetsReset reset) {
        formerMembers.onReset(reset);
        if (reset.offsets().containsValue(ClientRpcs.OffsetsReset.UNANNOUNCED)) {
            return;
        }
        for (Registration each : local(reset.group())) {
            if (each.member.kind() == GroupMember.Kind.PUSH) {
                reset.offsets()
                        .forEach(
                                (partition, offset) ->
                                        progress(reset.group(), each.channel, partition)
                                                .onReset(offset));
            }
        }
    }

    /// Returns the members at all reachable nodes by client id, each as of its latest heartbeat.
    CompletableFuture<List<GroupMember>> members(GroupKey key) {
        return gather(key)
                .thenApply(
                        byNode -> {
                            Map<String, Sighting> latest = new TreeMap<>();
                            // Read directly, because an RPC's response has a size limit.
                            Stream.concat(
                                            sightings(key).stream(),
                                            byNode.values().stream().flatMap(List::stream))
                                    .forEach(
                                            each ->
                                                    latest.merge(
                                                            each.member().clientId(),
                                                            each,
                                                            (a, b) ->
                                                                    a.ageMs() <= b.ageMs()
                                                                            ? a
                                                                            : b));
                            return latest.values().stream().map(Sighting::member).toList();
                        });
    }

    private CompletableFuture<Map<Integer, List<Sighting>>> gather(GroupKey key) {
        CompletableFuture<Map<Integer, List<Sighting>>> byNode = new CompletableFuture<>();
        rpc.callAll(ClientRpcs.MEMBERS, key, responses -> byNode.complete(responses.byNode()));
        return byNode;
    }

    /// Sends a request to a member, through the node that it is connected to.
    CompletableFuture<byte[]> request(ClientRequest request) {
        if (channelOf(request).isPresent()) {
            return requestLocal(request);
        }
        return gather(request.group())
                .thenCompose(
                        byNode -> {
                            int node =
                                    byNode.entrySet().stream()
                                            .filter(
                                                    entry ->
                                                            entry.getValue().stream()
                                                                    .anyMatch(
                                                                            each ->
                                                                                    each.member()
                                                                                            .clientId()
                                                                                            .equals(
                                                                                                    request
                                                                                                            .clientId())))
                                            .findFirst()
                                            .orElseThrow(() -> notConnected(request))
                                            .getKey();
                            CompletableFuture<Optional<byte[]>> response =
                                    new CompletableFuture<>();
                            rpc.call(node, ClientRpcs.CLIENT_REQUEST, request, response::complete);
                            return response.thenApply(
                                    frame ->
                                            frame.filter(received -> received.length > 0)
                                                    .orElseThrow(
                                                            () ->
                                                                    new BrokerException(
                                                                            BrokerException.Reason
                                                                                    .UNKNOWN,
                                                                            "The client at another node did not respond, or the message exceeds 1 MiB")));
                        });
    }

    private Optional<ClientChannel> channelOf(ClientRequest request) {
        return local(request.group()).stream()
                .filter(each -> each.member.clientId().equals(request.clientId()))
                .max(Comparator.comparingLong(Registration::heartbeatNanos))
                .map(Registration::channel);
    }

    private CompletableFuture<byte[]> requestLocal(ClientRequest request) {
        return channelOf(request)
                .map(channel -> channel.request(request.frame()))
                .orElseGet(() -> CompletableFuture.failedFuture(notConnected(request)));
    }

    private static BrokerException notConnected(ClientRequest request) {
        return BrokerException.unavailable(
                "Client '%.255s' is not connected".formatted(request.clientId()));
    }
}
