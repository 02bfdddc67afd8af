package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.AuditLog;
import io.mainstay.access.api.Principal;
import io.mainstay.common.Result;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.BrokerException.Reason;
import io.mainstay.rocketmq.api.ClientChannel;
import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.SendReceipt;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.QueueLocks;
import io.mainstay.topics.api.TopicChange;
import io.mainstay.topics.api.TopicCopy;
import io.mainstay.topics.api.TopicError;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.namespace.GroupAdmission;
import io.mainstay.topics.namespace.GroupOwnership;
import io.mainstay.topics.namespace.TopicNamespace;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// The broker as one user may use it. Topics have their RocketMQ names. A method that takes a [TopicView] expects one that this session has returned for the same operation. Immutable.
public final class BrokerSession {
    /// The max queues of a topic that a send creates.
    public static final int MAX_DEFAULT_QUEUES = 8;

    /// Fits a batch of 4 MiB with the headers of its records.
    public static final Map<String, String> TOPIC_SETTINGS =
            Map.of(TopicSetting.MAX_MESSAGE_BYTES.key(), Integer.toString(8 << 20));

    private final Broker broker;
    private final TopicNamespace namespace;
    private final TopicStore store;
    private final BrokerPermissions permissions;

    BrokerSession(Broker broker, TopicNamespace namespace, BrokerPermissions permissions) {
        this.broker = broker;
        this.namespace = namespace;
        this.store = namespace.store();
        this.permissions = permissions;
    }

    public TopicNamespace namespace() {
        return namespace;
    }

    public BrokerSettings settings() {
        return broker.settings();
    }

    public BrokerPermissions permissions() {
        return permissions;
    }

    /// Authorizes an operation of [KafkaAcl] on a topic, and finds the topic.
    public CompletableFuture<TopicView> topic(byte operation, String name) {
        return findTopic(operation, name)
                .thenApply(found -> found.orElseThrow(() -> noTopic(name)));
    }

    public CompletableFuture<Optional<TopicView>> findTopic(byte operation, String name) {
        permissions.checkTopic(operation, name);
        String stored = RocketMqNames.storedTopic(name);
        return lookUp(
                topics ->
                        Optional.ofNullable(topics.topic(stored)).map(BrokerSession::checkHasIds));
    }

    /// A topic from 0.2.0 gets the serials for its message ids shortly after the upgrade.
    private static TopicView checkHasIds(TopicView topic) {
        if (topic.serials().size() < topic.partitions()) {
            throw BrokerException.unavailable(
                    "Topic '" + topic.name() + "' is being upgraded; try again");
        }
        return topic;
    }

    /// Returns a view of the topic that has this queue, if another node has just added it.
    public CompletableFuture<TopicView> withQueue(TopicView topic, int queue) {
        return queue < topic.partitions()
                ? completedFuture(topic)
                : store.awaitCurrentTopics()
                        .thenApply(
                                _ ->
                                        Objects.requireNonNullElse(
                                                store.topics().topic(topic.id()), topic));
    }

    /// Concludes that something is absent only from a current view.
    private <T> CompletableFuture<Optional<T>> lookUp(Function<TopicsView, Optional<T>> lookup) {
        Optional<T> found = lookup.apply(store.topics());
        if (found.isPresent()) {
            return completedFuture(found);
        }
        return store.awaitCurrentTopics()
                .thenApply(
                        isCurrent -> {
                            if (!isCurrent) {
                                throw BrokerException.unavailable(
                                        "This node cannot reach a majority of the cluster");
                            }
                            return lookup.apply(store.topics());
                        });
    }

    static BrokerException noTopic(String name) {
        return new BrokerException(
                Reason.NO_TOPIC, "topic[" + name + "] not exist, apply first please!");
    }

    /// Returns the topic, after creating it if it is missing.
    public CompletableFuture<TopicView> createTopic(String name, int queues) {
        permissions.checkTopic(KafkaAcl.CREATE, name);
        return ensureTopic(name, queues);
    }

    private CompletableFuture<TopicView> ensureTopic(String name, int queues) {
        String stored = RocketMqNames.storedTopic(name);
        if (store.topics().topic(stored) instanceof TopicView existing) {
            return completedFuture(existing);
        }
        return store.change(new TopicChange.Create(stored, queues, TOPIC_SETTINGS))
                .thenApply(
                        outcome ->
                                store.topics().topic(stored) instanceof TopicView created
                                        ? created
                                        : topicOf(outcome));
    }

    /// Returns the changed topic, or throws the reason why there is none.
    public static TopicView topicOf(Result<TopicView> outcome) {
        return switch (outcome) {
            case Result.Applied(TopicView topic) -> topic;
            case Result.Unknown(String message) ->
                    throw new BrokerException(Reason.UNKNOWN, message);
            case Result.Rejected(var reason, String message) ->
                    throw new BrokerException(
                            switch (TopicError.of(reason)) {
                                case UNAVAILABLE, EXISTS -> Reason.UNAVAILABLE;
                                case QUOTA_EXCEEDED -> Reason.DENIED;
                                case NOT_FOUND -> Reason.NO_TOPIC;
                                default -> Reason.INVALID;
                            },
                            message);
        };
    }

    /// Finds a topic for writing, and creates it if the node's settings allow that.
    public CompletableFuture<TopicView> topicForSend(String name, int queues) {
        return findTopic(KafkaAcl.WRITE, name)
                .thenCompose(
                        found -> {
                            if (found.isPresent()) {
                                return completedFuture(found.get());
                            }
                            if (name.equals(RocketMqNames.TRACE_TOPIC)) {
                                return ensureTopic(name, 1);
                            }
                            if (!broker.settings().createsTopics()) {
                                throw noTopic(name);
                            }
                            return createTopic(name, Math.clamp(queues, 1, MAX_DEFAULT_QUEUES));
                        });
    }

    /// Finds or creates a group's retry or dead letter topic, for writing.
    public CompletableFuture<TopicView> groupTopic(String prefix, String group) {
        permissions.checkTopic(KafkaAcl.WRITE, prefix + group);
        return ensureTopic(prefix + group, 1);
    }

    /// Like [#groupTopic], for failed messages. The ACLs of their original topics then protect it too.
    public CompletableFuture<TopicView> groupTopicFor(
            String prefix, String group, List<Message> messages) {
        List<String> sources =
                messages.stream()
                        .flatMap(
                                message -> Stream.ofNullable(message.property(Message.RETRY_TOPIC)))
                        .map(TopicCopy::storedName)
                        .distinct()
                        // A client can send any name, and each takes memory.
                        .filter(
                                name ->
                                        store.topics().topic(name) != null
                                                || namespace.acls().current().isProtected(name))
                        .toList();
        return groupTopic(prefix, group)
                .thenCompose(
                        topic ->
                                namespace
                                        .acls()
                                        .addSources(topic, sources)
                                        .thenApply(
                                                outcome -> {
                                                    if (!outcome.isApplied()) {
                                                        throw BrokerException.unavailable(
                                                                outcome.message());
                                                    }
                                                    return topic;
                                                }));
    }

    /// Stores all of the messages or none. A single one may be delayed or transactional.
    ///
    /// @param isSelected whether the application may have chosen the queue of a half message, which then keeps it
    public CompletableFuture<SendReceipt> send(
            TopicView topic, int queue, boolean isSelected, List<Message> messages) {
        MessageReader.checkQueue(topic, queue);
        if (messages.isEmpty()) {
            throw BrokerException.invalidMessage("The batch has no messages");
        }
        Hold hold = null;
        for (Message message : messages) {
            Message.checkBodySize(message.body());
            hold = HoldPolicy.of(message, broker::reachedMs, broker.settings());
            if (hold != null && messages.size() > 1) {
                throw BrokerException.invalidMessage(
                        "A batch cannot have delayed or transactional messages");
            }
        }
        broker.rates()
                .onMessages(
                        MessageRates.Flow.sends(
                                namespace.name(), RocketMqNames.clientTopic(topic.name())),
                        messages);
        return counting(
                broker.metrics.sent,
                messages.size(),
                hold == null
                        ? broker.writer().append(topic, queue, messages)
                        : broker.writer()
                                .hold(
                                        topic,
                                        hold.half() && !isSelected
                                                ? HoldPolicy.queueOfHalf(
                                                        messages.getFirst(), topic.partitions())
                                                : queue,
                                        messages.getFirst(),
                                        hold));
    }

    static CompletableFuture<SendReceipt> counting(
            LongAdder counter, int messages, CompletableFuture<SendReceipt> write) {
        return write.thenApply(
                receipt -> {
                    counter.add(messages);
                    return receipt;
                });
    }

    /// Returns the commits, rollbacks and recalls of this user.
    public HeldMessageDecisions decisions() {
        return new HeldMessageDecisions(broker, this);
    }

    /// Returns the retries and dead letters of this user.
    public FailedMessageRouter failures() {
        return new FailedMessageRouter(broker, this);
    }

    /// Finds the place of a message in this namespace, and authorizes an operation on its topic.
    public CompletableFuture<MessageId> resolve(byte operation, long id) {
        return lookUp(topics -> Optional.ofNullable(MessageId.resolve(topics, id)))
                .thenApply(
                        found -> {
                            MessageId place = found.orElseThrow(() -> noMessage(id));
                            permissions.checkTopic(
                                    operation, RocketMqNames.clientTopic(place.topic().name()));
                            return place;
                        });
    }

    static BrokerException noMessage(long id) {
        return new BrokerException(Reason.NO_MESSAGE, "No message has the id " + id);
    }

    /// Reads a message by its id, also a held one.
    public CompletableFuture<StoredMessage> message(long id) {
        return resolve(KafkaAcl.READ, id)
                .thenCompose(place -> place.held() ? heldMessage(place) : queuedMessage(place));
    }

    private CompletableFuture<StoredMessage> heldMessage(MessageId place) {
        return broker.held
                .read(place)
                .handleAsync(
                        (content, failure) -> {
                            if (failure != null) {
                                throw MessageReader.noLeader(place.topic(), place.partition());
                            }
                            return RecordMapping.decodeHeld(
                                    place,
                                    content.orElseThrow(() -> noMessage(place.toLong())).batch());
                        },
                        broker.scheduler);
    }

    CompletableFuture<StoredMessage> queuedMessage(MessageId place) {
        long id = place.toLong();
        return broker.reader()
                .readCurrent(
                        new PullRequest(
                                place.topic(),
                                place.partition(),
                                place.offset(),
                                1,
                                1,
                                MessageFilter.ALL,
                                0))
                .thenApply(
                        result ->
                                result.messages().stream()
                                        .filter(found -> found.id() == id)
                                        .findFirst()
                                        .orElseThrow(() -> noMessage(id)));
    }

    /// See [MessageReader#read].
    public CompletableFuture<PullResult> read(PullRequest request) {
        return broker.reader().read(request);
    }

    /// See [MessageReader#tryRead].
    public CompletableFuture<Optional<PullResult>> tryRead(
            PullRequest request, IntPredicate acceptsLarge, CompletableFuture<?> used) {
        return broker.reader().tryRead(request, acceptsLarge, used);
    }

    public CompletableFuture<PartitionOffsets> range(TopicView topic, int queue) {
        return broker.reader().range(topic, queue);
    }

    /// Returns the offset of the first message that was stored at that time or later, or else the end.
    public CompletableFuture<Long> offsetForTime(TopicView topic, int queue, long timeMs) {

        // The end is read first, so that a message that arrives during the search is not skipped.
        return range(topic, queue)
                .thenCompose(
                        range ->
                                store.offsetForTime(topic, queue, Math.max(0, timeMs))
                                        .handle(
                                                (found, failure) -> {
                                                    if (failure != null) {
                                                        throw MessageReader.noLeader(topic, queue);
                                                    }
                                                    return found.map(TopicStore.TimedOffset::offset)
                                                            .orElse(range.stableEnd());
                                                }));
    }

    /// Counts messages that are sent to a consumer.
    public void onDelivered(String group, String topic, List<StoredMessage> messages) {
        broker.metrics.delivered.add(messages.size());
        broker.rates()
                .onMessages(
                        MessageRates.Flow.deliveries(namespace.name(), group, topic),
                        messages.stream().map(StoredMessage::message).toList());
    }

    public GroupConfig groupConfig(String group) {
        RocketMqNames.checkGroup(group);
        return GroupConfig.of(namespace.groupSettings(), group);
    }

    /// Completes if the user may receive messages in a group now.
    public CompletableFuture<Void> admit(String group) {
        return authorize(group).thenRun(() -> checkEnabled(group, GroupSetting.ROCKETMQ_CONSUME));
    }

    void checkEnabled(String group, GroupSetting setting) {
        if (!Boolean.parseBoolean(namespace.groupSettings().value(group, setting))) {
            throw BrokerException.denied("Group '%s' has %s=false".formatted(group, setting.key()));
        }
    }

    /// Applies the ACLs, the namespace's quota of groups, and the ownership that keeps read-only users out of others' groups.
    public CompletableFuture<Void> authorize(String group) {
        permissions.checkGroup(KafkaAcl.READ, group);
        return broker.checkQuota(key(group, false), namespace.groupQuota())
                .thenCompose(
                        quota ->
                                quota instanceof GroupAdmission.Admitted
                                        ? checkOwner(group)
                                        : completedFuture(quota))
                .thenAccept(
                        admission -> {
                            switch (admission) {
                                case GroupAdmission.Admitted() -> {}
                                case GroupAdmission.Denied(String message) -> {
                                    AuditLog.denied(
                                            permissions.user().name(),
                                            "use of consumer group '" + group + "'",
                                            message);
                                    throw BrokerException.denied(message);
                                }
                                case GroupAdmission.OverQuota(String message) ->
                                        throw BrokerException.denied(message);
                                case GroupAdmission.Unavailable() ->
                                        throw BrokerException.unavailable(
                                                ConsumerGroupAdmin.UNAVAILABLE);
                            }
                        });
    }

    private CompletableFuture<GroupAdmission> checkOwner(String group) {
        GroupOwnership ownership = namespace.groupOwnership();
        String owner = ownership.owner(group);
        Principal user = permissions.user();
        if (permissions.hasRole(Action.WRITE)) {
            return owner == null
                    ? completedFuture(GroupAdmission.ADMITTED)
                    : ownership.release(group).thenApply(_ -> GroupAdmission.ADMITTED);
        }
        return user.name().equals(owner) || permissions.isInvitedTo(group)
                ? completedFuture(GroupAdmission.ADMITTED)
                : ownership.claim(group, user.name(), user.createdMs());
    }

    /// Authorizes a request of a client in a consumer group.
    ///
    /// @param isQuery whether the request only reads members or offsets. It then neither needs nor changes the group's ownership
    public CompletableFuture<QueueConsumer> consumer(
            ClientChannel channel, String group, boolean isQuery) {
        permissions.checkGroup(isQuery ? KafkaAcl.DESCRIBE : KafkaAcl.READ, group);
        GroupKey key = key(group, false);
        GroupMember member = broker.clients().memberOf(key, channel);
        FormerMembers.Entry former =
                member == null ? broker.clients().formerMemberOf(key, channel) : null;
        return (isQuery ? CompletableFuture.allOf() : authorize(group))
                .thenCompose(_ -> broker.clients().view(key))
                .thenApply(
                        view ->
                                new QueueConsumer(
                                        broker, this, key, view, channel, member, former));
    }

    /// Notes that a client is about to seek, which its first pull at this node would not show.
    public void announceSeek(ClientChannel channel, TopicView topic, int queue) {
        MessageReader.checkQueue(topic, queue);
        broker.clients().onSeekAnnounced(channel, topic.partitionId(queue));
    }

    /// Returns how far a group's connected remoting consumers have pulled, by queue.
    public CompletableFuture<Map<Integer, Long>> pullOffsets(String group, TopicView topic) {
        permissions.checkGroup(KafkaAcl.DESCRIBE, group);
        return broker.clients()
                .pullOffsets(new ClientRpcs.GroupTopic(key(group, false), topic.number()));
    }

    /// Makes all reachable nodes ignore the commits of a group's push consumers until these have
    /// followed a reset. The caller authorizes the reset.
    ///
    /// @param offsets by partition id
    public CompletableFuture<?> fenceCommits(String group, Map<Long, Long> offsets) {
        return broker.fenceCommits(new ClientRpcs.OffsetsReset(key(group, false), offsets));
    }

    private GroupKey key(String group, boolean ofProducers) {
        return new GroupKey(namespace.name(), group, ofProducers);
    }

    /// Adds a client to a group for two minutes. A consumer must have been [authorized][#authorize], and its filters must be valid.
    public void join(ClientChannel channel, String group, GroupMember member) {
        boolean isProducer = member.kind() == GroupMember.Kind.PRODUCER;
        if (!isProducer) {
            permissions.checkGroup(KafkaAcl.READ, group);
        } else if (group.length() > QueueLocks.MAX_NAME_LENGTH) {
            throw BrokerException.invalid("The name of the producer group is too long");
        } else {
            permissions.checkRole(Action.WRITE);
        }
        broker.clients().join(key(group, isProducer), channel, permissions, member);
    }

    public void leave(ClientChannel channel, String group, boolean asProducer) {
        broker.clients().leave(key(group, asProducer), channel);
    }

    /// Returns the group's consumers at all reachable nodes.
    public CompletableFuture<List<GroupMember>> consumers(String group) {
        permissions.checkGroup(KafkaAcl.DESCRIBE, group);
        return broker.clients().members(key(group, false));
    }

    /// Returns the lowest of a group's offset and its members' positions in a queue; negative if it has no offset.
    public CompletableFuture<Long> slowestOffset(String group, TopicView topic, int queue) {
        permissions.checkGroup(KafkaAcl.DESCRIBE, group);
        return broker.clients()
                .view(key(group, false))
                .thenCombine(
                        namespace.groupOffsets().fetch(group, topic.partitionId(queue)),
                        (view, position) ->
                                view.slowestOffset(QueueConsumer.nameOf(topic), position));
    }

    public CompletableFuture<List<GroupMember>> producers(String group) {
        RocketMqNames.checkGroup(group);
        return broker.clients().members(key(group, true));
    }

    /// Sends a [request][ClientChannel#request] to a consumer at any node. The caller authorizes what the request does.
    public CompletableFuture<byte[]> requestConsumer(String group, String clientId, byte[] frame) {
        permissions.checkGroup(KafkaAcl.DESCRIBE, group);
        return broker.clients()
                .request(new ClientRpcs.ClientRequest(key(group, false), clientId, frame));
    }

    /// Like [#requestConsumer], for a producer.
    public CompletableFuture<byte[]> requestProducer(String group, String clientId, byte[] frame) {
        permissions.checkRole(Action.WRITE);
        return broker.clients()
                .request(new ClientRpcs.ClientRequest(key(group, true), clientId, frame));
    }
}
