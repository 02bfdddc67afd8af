package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// Lists, resends and deletes the dead letters of a consumer group. A resent message goes to the
/// group's retry topic, so other groups do not receive it again.
public record DeadLetterQueue(AdminSession admin, String group) {

    private static final int BATCH_MESSAGES = 100;
    private static final long RESEND_NANOS = TimeUnit.SECONDS.toNanos(3);

    /// @param remaining excludes the dead letters that arrived meanwhile
    public record Drained(long messages, long remaining) {}

    private ResentDeadLetters tombstones() {
        return new ResentDeadLetters(admin, group);
    }

    private Optional<TopicView> topic() {
        admin.awaitCurrentMetadata();
        return await(
                admin.user().findTopic(KafkaAcl.READ, RocketMqNames.DEAD_LETTER_PREFIX + group));
    }

    public MessagePage list(MessagePage.Cursor from, int limit) {
        List<MessagePreview> found = new ArrayList<>();
        TopicView topic = topic().orElse(null);
        for (int queue = from.queue(); topic != null && queue < topic.partitions(); queue++) {
            PartitionOffsets range = await(admin.user().range(topic, queue));
            for (long offset = Math.max(range.start(), from.startIn(queue));
                    offset < range.stableEnd(); ) {
                if (found.size() >= limit) {
                    return new MessagePage(found, new MessagePage.Cursor(queue, offset));
                }
                PullResult read = read(topic, queue, offset, limit - found.size());
                read.messages().forEach(stored -> found.add(MessagePreview.of(stored)));
                offset = read.nextOffset();
            }
        }
        return new MessagePage(found, null);
    }

    private PullResult read(TopicView topic, int queue, long offset, long max) {
        PullResult read = admin.read(topic, queue, offset, (int) Math.min(max, BATCH_MESSAGES));
        if (read.nextOffset() <= offset) {
            throw BrokerException.unavailable(
                    "Cannot read the dead letter at offset " + offset + " now");
        }
        Set<Long> resent = tombstones().ids();
        return read.narrow(
                read.messages().stream().filter(stored -> !resent.contains(stored.id())).toList(),
                read.nextOffset());
    }

    /// Resends one dead letter, and removes it from the list.
    public void resend(long id) {
        StoredMessage stored = await(admin.user().message(id));
        if (!stored.topic().equals(RocketMqNames.DEAD_LETTER_PREFIX + group)) {
            throw new BrokerException(
                    BrokerException.Reason.NO_MESSAGE, "The group has no dead letter with this id");
        }
        admin.audited(
                "resend of dead letter %016X of group %s".formatted(id, group),
                () -> {
                    admin.user()
                            .permissions()
                            .checkTopic(KafkaAcl.WRITE, RocketMqNames.RETRY_PREFIX + group);
                    tombstones().checkRoom();
                    append(List.of(stored));
                    tombstones().add(id);
                    return true;
                });
    }

    /// Resends the oldest dead letters for a few seconds, and deletes each batch once it is stored. A
    /// failure in between can therefore duplicate messages, but loses none.
    public Drained resendOldest(int limit) {
        return drain("resend", topic -> resendOldest(topic, limit));
    }

    private Drained resendOldest(TopicView topic, int limit) {
        long deadline = admin.clock().nanoTime() + RESEND_NANOS;
        long resent = 0;
        long remaining = 0;
        for (int queue = 0; queue < topic.partitions(); queue++) {
            PartitionOffsets range = await(admin.user().range(topic, queue));
            long offset = range.start();
            while (offset < range.stableEnd()
                    && resent < limit
                    && (resent == 0 || admin.clock().nanoTime() - deadline < 0)) {
                PullResult read =
                        read(
                                topic,
                                queue,
                                offset,
                                Math.min(limit - resent, range.stableEnd() - offset));
                resent += append(read.messages());
                offset = read.nextOffset();
                admin.truncator().truncate(topic, queue, offset);
            }
            remaining += Math.max(0, range.stableEnd() - offset);
        }
        return new Drained(resent, Math.max(0, remaining - tombstones().retained().size()));
    }

    public Drained deleteAll() {
        return drain(
                "deletion",
                topic -> {
                    long deleted = -tombstones().retained().size();
                    for (int queue = 0; queue < topic.partitions(); queue++) {
                        PartitionOffsets range = await(admin.user().range(topic, queue));
                        admin.truncator().truncate(topic, queue, range.end());
                        deleted += range.end() - range.start();
                    }
                    return new Drained(deleted, 0);
                });
    }

    private Drained drain(String action, Function<TopicView, Drained> work) {
        admin.user()
                .permissions()
                .checkTopic(KafkaAcl.DELETE, RocketMqNames.DEAD_LETTER_PREFIX + group);
        return admin.audited(
                action + " of the dead letters of group " + group,
                () -> {
                    Drained drained = topic().map(work).orElse(new Drained(0, 0));
                    tombstones().forgetDeleted();
                    return drained;
                });
    }

    private int append(List<StoredMessage> deadLetters) {
        if (!deadLetters.isEmpty()) {
            TopicView retries =
                    await(
                            admin.user()
                                    .groupTopicFor(
                                            RocketMqNames.RETRY_PREFIX,
                                            group,
                                            deadLetters.stream()
                                                    .map(StoredMessage::message)
                                                    .toList()));
            await(
                    admin.broker()
                            .writer()
                            .append(
                                    retries,
                                    0,
                                    deadLetters.stream()
                                            .map(
                                                    stored ->
                                                            stored.message()
                                                                    .withRetries(0)
                                                                    .with("RECONSUME_TIME", null))
                                            .toList()));
        }
        return deadLetters.size();
    }
}
