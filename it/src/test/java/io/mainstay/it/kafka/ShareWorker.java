package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.Conditions;

import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// A member of a share group that remembers what it settled: none of that may come again.
public final class ShareWorker implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final KafkaShareConsumer<String, String> member;
    private final List<ConsumerRecord<String, String>> unacked = new ArrayList<>();
    private final Set<String> settled = new HashSet<>();

    public ShareWorker(Map<String, Object> client, String topic) {
        client.put("share.acknowledgement.mode", "explicit");
        // Some are left for later.
        client.put("max.poll.records", 20);
        member = new KafkaShareConsumer<>(client);
        member.subscribe(List.of(topic));
    }

    /// Takes some records into hand.
    public void acquire() {
        Conditions.await(
                "shared records",
                TIMEOUT,
                () -> {
                    member.poll(Duration.ofMillis(200)).forEach(unacked::add);
                    return !unacked.isEmpty();
                });
        assertThat(unacked).noneMatch(each -> settled.contains(each.value()));
    }

    /// Accepts what is in hand.
    ///
    /// @return what the node did not confirm
    public Set<String> settle() {
        unacked.forEach(each -> member.acknowledge(each, AcknowledgeType.ACCEPT));
        Map<TopicIdPartition, Optional<KafkaException>> results = member.commitSync();
        Set<TopicPartition> confirmed =
                results.entrySet().stream()
                        .filter(each -> each.getValue().isEmpty())
                        .map(each -> each.getKey().topicPartition())
                        .collect(Collectors.toSet());
        Set<String> others = new HashSet<>();
        for (ConsumerRecord<String, String> each : unacked) {
            boolean sure = confirmed.contains(new TopicPartition(each.topic(), each.partition()));
            (sure ? settled : others).add(each.value());
        }
        unacked.clear();
        return others;
    }

    /// Takes and accepts records until it has had all of them.
    public void finish(Set<String> all) {
        // Stored, perhaps, and the answer was lost.
        Set<String> inDoubt = new HashSet<>();
        while (!all.stream().allMatch(each -> settled.contains(each) || inDoubt.contains(each))) {
            acquire();
            inDoubt.addAll(settle());
        }
    }

    @Override
    public void close() {
        member.close();
    }
}
