package io.mainstay.rocketmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.GroupMember.Subscription;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.GroupOffsetStore;
import io.mainstay.topics.api.GroupOffsetStore.Position;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/// The members of a consumer group, divided into *cohorts* with equal subscriptions. Immutable.
///
/// Clients divide a topic's queues among the member ids that they get, without asking who subscribes to it. Each therefore gets only the ids of its cohort, and every cohort reads all queues of its topics. Where cohorts share a topic, a message belongs to one of those whose filter matches, which is chosen by its queue. The others skip it only after that cohort has committed it.
final class GroupView {
    /// Exceeds the 20 s after which a client retries a lock without a notification.
    private static final long LOCK_TURN_MS = 30_000;

    private final String retryTopic;
    private final List<GroupMember> members;

    /// The cohorts that share the group's offsets, in their order of precedence.
    private final List<Cohort> cohorts;

    /// @param filters by topic; empty if the group has no other cohort
    private record Cohort(
            List<Subscription> subscriptions, Map<String, MessageFilter> filters, int size) {
        boolean covers(Cohort other, String topic) {
            return filters.get(topic) instanceof MessageFilter own
                    && other.filters.get(topic) instanceof MessageFilter theirs
                    && (own.equals(theirs) || own.covers(theirs));
        }
    }

    /// One member's part of the queues.
    ///
    /// @param rank the member's place in its cohort, from 0 to 1
    private record Share(Cohort cohort, double rank) {}

    GroupView(String group, List<GroupMember> all) {
        retryTopic = RocketMqNames.RETRY_PREFIX + group;
        members = all.stream().filter(member -> member.kind() != GroupMember.Kind.POP).toList();
        Map<List<Subscription>, Integer> sizes = new HashMap<>();
        members.stream()
                .filter(member -> !member.isBroadcast())
                .forEach(member -> sizes.merge(member.subscriptions(), 1, Integer::sum));
        cohorts =
                sizes.entrySet().stream()
                        .map(
                                each ->
                                        new Cohort(
                                                each.getKey(),
                                                sizes.size() == 1 ? Map.of() : parse(each.getKey()),
                                                each.getValue()))
                        .sorted(Comparator.comparing(cohort -> textOf(cohort.subscriptions)))
                        .toList();
    }

    /// Returns this view with a former member.
    GroupView with(String group, GroupMember member) {
        return new GroupView(
                group, Stream.concat(members.stream(), Stream.of(member)).distinct().toList());
    }

    private static Map<String, MessageFilter> parse(List<Subscription> subscriptions) {
        Map<String, MessageFilter> filters = new HashMap<>();
        subscriptions.forEach(each -> filters.put(each.topic(), each.parse()));
        return filters;
    }

    private static String textOf(List<Subscription> subscriptions) {
        return subscriptions.stream()
                .map(each -> each.topic() + ' ' + each.type() + ' ' + each.expression())
                .collect(Collectors.joining("\n"));
    }

    /// Returns the ids among which a member divides the queues; all ids for other clients.
    List<String> peersOf(@Nullable GroupMember self) {
        return members.stream()
                .filter(
                        member ->
                                self == null
                                        || member.clientId().equals(self.clientId())
                                        || (member.isBroadcast() == self.isBroadcast()
                                                && member.subscriptions()
                                                        .equals(self.subscriptions())))
                .map(GroupMember::clientId)
                .toList();
    }

    /// Returns the reader whose position a member uses in a topic. It is stored, so it must not change between releases.
    int readerOf(@Nullable GroupMember member, String topic) {
        return member == null || member.isBroadcast()
                ? GroupOffsetStore.NO_READER
                : readerOf(member.subscriptions(), topic);
    }

    private int readerOf(List<Subscription> subscriptions, String topic) {
        for (Subscription each : subscriptions) {
            if (each.topic().equals(topic)) {
                CRC32 hash = new CRC32();
                hash.update(
                        textOf(topic.equals(retryTopic) ? subscriptions : List.of(each))
                                .getBytes(UTF_8));
                return (int) hash.getValue() | 1;
            }
        }
        return GroupOffsetStore.NO_READER;
    }

    /// Returns the lowest of the group's offset and its members' positions.
    long slowestOffset(String topic, Position position) {
        return cohorts.stream()
                .mapToLong(cohort -> position.of(readerOf(cohort.subscriptions, topic)))
                .reduce(position.offset(), Math::min);
    }

    /// Whether every member would start at the end of a queue without an offset. The application of a pull consumer may choose any offset.
    boolean startsAtEnd() {
        return members.stream()
                .filter(member -> !member.isBroadcast())
                .allMatch(
                        member ->
                                member.kind() == GroupMember.Kind.PUSH
                                        && member.consumeFrom().equals("CONSUME_FROM_LAST_OFFSET"));
    }

    private List<Cohort> cohortsOf(String topic) {
        return cohorts.stream().filter(cohort -> cohort.filters.containsKey(topic)).toList();
    }

    boolean isMixed() {
        return cohorts.size() > 1;
    }

    boolean isShared(String topic) {
        return isMixed() && cohortsOf(topic).size() > 1;
    }

    /// Returns the readers of a shared topic, and none for other topics.
    List<Integer> activeReaders(String topic) {
        return isShared(topic)
                ? cohortsOf(topic).stream()
                        .map(cohort -> readerOf(cohort.subscriptions, topic))
                        .distinct()
                        .toList()
                : List.of();
    }

    /// Returns the readers of a shared topic whose messages all match another reader's filter too.
    List<Integer> coveredReaders(String topic) {
        Map<Integer, MessageFilter> filters = new TreeMap<>();
        cohortsOf(topic)
                .forEach(
                        cohort ->
                                filters.put(
                                        readerOf(cohort.subscriptions, topic),
                                        cohort.filters.get(topic)));
        return filters.entrySet().stream()
                .filter(
                        own ->
                                filters.entrySet().stream()
                                        .anyMatch(
                                                other ->
                                                        !other.getKey().equals(own.getKey())
                                                                && other.getValue()
                                                                        .covers(own.getValue())))
                .map(Map.Entry::getKey)
                .toList();
    }

    /// Returns the subscriptions to a shared topic by reader, and none for other topics.
    Map<Integer, Subscription> subscriptionsTo(String topic) {
        Map<Integer, Subscription> byReader = new TreeMap<>();
        for (Cohort cohort : isShared(topic) ? cohortsOf(topic) : List.<Cohort>of()) {
            cohort.subscriptions.stream()
                    .filter(each -> each.topic().equals(topic))
                    .forEach(each -> byReader.put(readerOf(cohort.subscriptions, topic), each));
        }
        return byReader;
    }

    /// Whether the lock of a queue should be with an orderly member's cohort. The cohorts whose filter
    /// has all messages of the others divide the queues. If there is none, all take turns, because a
    /// locked queue serves only its holder.
    boolean ownsLock(GroupMember member, String topic, int queue, long nowMs) {
        List<Cohort> all = cohortsOf(topic);
        if (topic.equals(retryTopic)
                || member.isBroadcast()
                || all.stream()
                        .noneMatch(each -> each.subscriptions.equals(member.subscriptions()))) {
            return true;
        }
        List<Cohort> covering =
                all.stream()
                        .filter(own -> all.stream().allMatch(other -> own.covers(other, topic)))
                        .toList();
        Cohort owner =
                covering.isEmpty()
                        ? all.get(Math.floorMod(queue + nowMs / LOCK_TURN_MS, all.size()))
                        : ownerOf(queue, covering, shares());
        return owner.subscriptions.equals(member.subscriptions());
    }

    /// Removes the messages that other cohorts have consumed, and ends the result before the first one that they still have to consume.
    ///
    /// @param holdsLock whether the member has locked the queue, so that the others cannot read it
    PullResult shareOf(GroupMember member, boolean holdsLock, PullResult read, Position position) {
        List<StoredMessage> own = new ArrayList<>();
        long next = read.nextOffset();
        List<Share> shares = shares();
        for (StoredMessage stored : read.messages()) {
            if (position.of(readerOf(member, stored.topic())) > stored.offset()) {
                // A cohort with the same filter has consumed it, and may have left since.
                continue;
            }
            List<Cohort> candidates =
                    candidates(stored).stream()
                            .filter(cohort -> !startsAfter(cohort, stored, position))
                            .toList();
            if (candidates.stream()
                    .anyMatch(
                            cohort ->
                                    !cohort.subscriptions.equals(member.subscriptions())
                                            && position.of(
                                                            readerOf(
                                                                    cohort.subscriptions,
                                                                    stored.topic()))
                                                    > stored.offset())) {
                continue;
            }
            if (!holdsLock && !isOwner(member, stored, candidates, shares)) {
                next = stored.offset();
                break;
            }
            own.add(stored);
        }
        return read.narrow(own, next);
    }

    /// Removes the messages that belong to other cohorts.
    PullResult ownedBy(GroupMember member, PullResult read) {
        List<Share> shares = shares();
        return read.narrow(
                read.messages().stream()
                        .filter(stored -> isOwner(member, stored, candidates(stored), shares))
                        .toList(),
                read.nextOffset());
    }

    private static boolean isOwner(
            GroupMember member, StoredMessage stored, List<Cohort> candidates, List<Share> shares) {
        if (candidates.isEmpty()) {
            return true;
        }
        Cohort owner = ownerOf(stored.queue(), candidates, shares);
        return owner.subscriptions.equals(member.subscriptions());
    }

    /// Whether a cohort's filter came into use beyond a message, and so has never seen it.
    private boolean startsAfter(Cohort cohort, StoredMessage stored, Position position) {
        int reader = readerOf(cohort.subscriptions, stored.topic());
        if (position.consumed().get(reader) instanceof GroupOffsetStore.ConsumedRange range) {
            return range.from() > stored.offset();
        }
        return !position.byReader().containsKey(reader) && position.offset() > stored.offset();
    }

    /// Spreads each cohort's shares evenly, because clients give each member adjacent queues.
    private List<Share> shares() {
        List<Share> shares = new ArrayList<>();
        for (Cohort cohort : cohorts) {
            for (int i = 0; i < cohort.size; i++) {
                shares.add(new Share(cohort, (double) i / cohort.size));
            }
        }
        shares.sort(
                Comparator.comparingDouble(Share::rank)
                        .thenComparingInt(share -> share.cohort.size));
        return shares;
    }

    /// Divides the queues among cohorts in proportion to their members. All nodes must agree on this.
    private static Cohort ownerOf(int queue, List<Cohort> candidates, List<Share> shares) {
        return shares.stream()
                .map(Share::cohort)
                .filter(candidates::contains)
                .skip(queue % candidates.stream().mapToInt(Cohort::size).sum())
                .findFirst()
                .orElseThrow();
    }

    /// A retry is for the cohorts that subscribe to the original message, or for any if none does.
    private List<Cohort> candidates(StoredMessage stored) {
        boolean isRetry = stored.topic().equals(retryTopic);
        String topic =
                isRetry
                        ? stored.message()
                                .properties()
                                .getOrDefault(Message.RETRY_TOPIC, retryTopic)
                        : stored.topic();
        List<Cohort> readers = cohortsOf(stored.topic());
        List<Cohort> matching =
                readers.stream()
                        .filter(
                                cohort ->
                                        cohort.filters.get(topic) instanceof MessageFilter filter
                                                && filter.matches(stored.message()::property))
                        .toList();
        return matching.isEmpty() && isRetry ? readers : matching;
    }
}
