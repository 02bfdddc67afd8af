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

/// A share group member that records what it has settled, and checks that none of it is
/// redelivered.
public final class ShareWorker implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final KafkaShareConsumer<String, String> member;
    private final List<ConsumerRecord<String, String>> unacked = new ArrayList<>();
    private final Set<String> settled = new HashSet<>();

    public ShareWorker(Map<String, Object> client, String topic) {
        client.put("share.acknowledgement.mode", "explicit");
        // Leave some records for later polls.
        client.put("max.poll.records", 20);
        member = new KafkaShareConsumer<>(client);
        member.subscribe(List.of(topic));
    }

    /// Acquires some records without acknowledging them.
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

    /// Accepts the unacked records.
    ///
    /// @return the values whose acknowledgement the node did not confirm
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

    /// Acquires and accepts records until it has seen all of them.
    public void finish(Set<String> all) {
        // These acknowledgements may be stored, with only the response lost.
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
