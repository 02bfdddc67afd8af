package io.mainstay.rocketmq.broker;

import io.mainstay.rocketmq.api.ClientChannel;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/// A client that was admitted to a consumer group, and that chooses its queues and tracks its offsets itself. Valid for one request. Topics must come from [BrokerSession#topic] with the permission to read.
public final class QueueConsumer {
    final Broker broker;
    final BrokerSession session;
    final GroupKey key;
    final GroupView view;
    private final ClientChannel channel;

    /// `null` until the client's first heartbeat on this connection.
    final @Nullable GroupMember member;

    /// `null` unless the client has just unregistered. `member` is then set only by [#memberAt].
    private final FormerMembers.@Nullable Entry former;

    QueueConsumer(
            Broker broker,
            BrokerSession session,
            GroupKey key,
            GroupView view,
            ClientChannel channel,
            @Nullable GroupMember member,
            FormerMembers.@Nullable Entry former) {
        this.broker = broker;
        this.session = session;
        this.key = key;
        this.view = view;
        this.channel = channel;
        this.member = member;
        this.former = former;
    }

    /// Returns the client ids among which this client divides the queues.
    public List<String> peers() {
        return view.peersOf(member);
    }

    /// Returns the client's offset in a queue.
    public ConsumerOffset offset(TopicView topic, int queue) {
        MessageReader.checkQueue(topic, queue);
        return new ConsumerOffset(
                this,
                topic,
                queue,
                broker.clients().progress(key, channel, topic.partitionId(queue)));
    }

    /// Returns the offset of the member that a commit comes from, if this client is none.
    @Nullable ConsumerOffset memberAt(TopicView topic, int queue, long offset, boolean isPeriodic) {
        if (member != null) {
            return null;
        }
        if (isPeriodic
                && former != null
                && formerProgress(topic, queue) instanceof QueueProgress kept
                && kept.hasReached(offset)) {
            GroupView earlier = view.with(key.name(), former.member());
            return new ConsumerOffset(
                    new QueueConsumer(
                            broker, session, key, earlier, channel, former.member(), former),
                    topic,
                    queue,
                    kept);
        }
        // A member that commits at the VIP port sends its heartbeats and pulls to the broker port.
        if (channel.isVip()
                && !view.isMixed()
                && !broker.clients().wasMixed(key)
                && broker.clients().latestPuller(key, topic.partitionId(queue), offset)
                        instanceof ClientRegistry.Registration puller) {
            return new QueueConsumer(
                            broker, session, key, view, puller.channel(), puller.member(), null)
                    .offset(topic, queue);
        }
        return null;
    }

    @Nullable QueueProgress formerProgress(TopicView topic, int queue) {
        return former == null ? null : former.progress().get(topic.partitionId(queue));
    }

    /// Another consumer on this connection starts in the queue, and may have another filter.
    void forgetFormerProgress(TopicView topic, int queue) {
        if (former != null) {
            former.progress().remove(topic.partitionId(queue));
        }
    }

    boolean isPullConsumer() {
        return member != null && member.kind() == GroupMember.Kind.PULL;
    }

    Optional<GroupMember.Subscription> subscriptionTo(String topic) {
        return member == null || member.isBroadcast()
                ? Optional.empty()
                : member.subscriptions().stream()
                        .filter(each -> each.topic().equals(topic))
                        .findFirst();
    }

    /// Whether a heartbeat has changed the member's subscription to a topic since this request began.
    boolean hasChangedFilter(String topic) {
        return member != null
                && broker.clients().memberOf(key, channel) instanceof GroupMember current
                && subscriptionTo(topic)
                        .filter(own -> !current.subscriptions().contains(own))
                        .isPresent();
    }

    boolean needsOwnPosition(String topic) {
        int reader = view.readerOf(member, topic);
        return activeReaders(topic).contains(reader)
                && !view.coveredReaders(topic).contains(reader);
    }

    /// Returns the readers that a commit keeps a position for; none if all members subscribe alike.
    List<Integer> activeReaders(String topic) {
        int reader = view.readerOf(member, topic);
        Set<Integer> active = new LinkedHashSet<>(view.activeReaders(topic));
        if (reader == GroupOffsetStore.NO_READER) {
            return List.copyOf(active);
        }
        if (!view.isMixed() && broker.clients().recentMixedView(key) instanceof GroupView mixed) {
            // The member may still lag behind the last commit of a cohort that has just left.
            // That cohort also needs a position, in case nobody has committed while it was here.
            active.addAll(mixed.activeReaders(topic));
            mixed.coveredReaders(topic).forEach(active::remove);
            active.add(reader);
        }
        if (former != null) {
            active.addAll(former.readers().getOrDefault(topic, List.of()));
        }
        return List.copyOf(active);
    }

    /// Removes the member from its group, after the group's earlier commits at this node.
    public CompletableFuture<?> unregister() {
        if (member == null) {
            return flushOffsets();
        }
        Map<String, List<Integer>> readers = new HashMap<>();
        for (var each : broker.clients().progressOf(key, channel).entrySet()) {
            if (topicOf(each.getKey()) instanceof TopicView topic
                    && !readers.computeIfAbsent(nameOf(topic), this::remainingReaders).isEmpty()) {
                // A client commits nothing until its first pull has returned.
                int queue = TopicView.indexOf(each.getKey());
                each.getValue()
                        .uncommittedStart()
                        .ifPresent(start -> offset(topic, queue).commitLater(start));
            }
        }
        return retainPositions(member)
                .handle((_, _) -> flushOffsets())
                .thenCompose(flushed -> flushed)
                .thenRun(() -> broker.clients().unregister(key, channel, readers));
    }

    /// Covers the queues that the member has not been assigned yet.
    private CompletableFuture<?> retainPositions(GroupMember self) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (GroupMember.Subscription each : self.subscriptions()) {
            if (needsOwnPosition(each.topic())
                    && topics().topic(RocketMqNames.storedTopic(each.topic()))
                            instanceof TopicView topic) {
                for (int queue = 0; queue < topic.partitions(); queue++) {
                    all.add(offset(topic, queue).retainedPosition());
                }
            }
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    /// Returns the active readers that still need a position once all members have left.
    private List<Integer> remainingReaders(String topic) {
        int reader = view.readerOf(member, topic);
        List<Integer> covered = view.coveredReaders(topic);
        return activeReaders(topic).stream()
                .filter(each -> each == reader || !covered.contains(each))
                .toList();
    }

    static String nameOf(TopicView topic) {
        return RocketMqNames.clientTopic(topic.name());
    }

    private @Nullable TopicView topicOf(long partition) {
        return topics().topicOf(partition);
    }

    private TopicsView topics() {
        return session.namespace().store().topics();
    }

    /// Completes when the group's earlier commits at this node have ended.
    CompletableFuture<?> flushOffsets() {
        return broker.offsets.flush(key);
    }

    /// Returns the partitions that the client now has to itself.
    public CompletableFuture<Set<Long>> lock(String clientId, Collection<Long> partitions) {
        List<Long> allowed = partitions.stream().filter(this::mayLock).toList();
        return broker.locks
                .lock(key, clientId, allowed)
                .thenApply(
                        locked -> {
                            locked.forEach(
                                    id -> broker.clients().progress(key, channel, id).onLocked());
                            return locked;
                        });
    }

    /// A member that has handed over a queue lets the others lock it first.
    private boolean mayLock(long partition) {
        return broker.clients().progress(key, channel, partition).mayLock()
                || (topicOf(partition) instanceof TopicView topic
                        && ownsLock(topic, TopicView.indexOf(partition)));
    }

    boolean ownsLock(TopicView topic, int queue) {
        return member == null || view.ownsLock(member, nameOf(topic), queue, broker.clock.wallMs());
    }

    /// Releases locks after the group's earlier commits, so that the next holder continues where this one stopped.
    public CompletableFuture<Void> unlock(String clientId, Collection<Long> partitions) {
        // The members that are waiting for these queues would otherwise retry only after 20 s.
        return broker.locks
                .unlock(key, clientId, partitions, flushOffsets())
                .thenRun(() -> broker.clients().onChanged(key, true));
    }
}
