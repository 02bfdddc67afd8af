package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;

/// Records above 1 MiB, which span several log entries. Those in the snapshot exceed the
/// journal's tail, so they move to sealed segments.
final class SealedContent implements ReleasedData.Content {

    private static final String PADDING = "x".repeat(1_200_000);
    private static final String MAX_BYTES = "2000000";

    private static int records(String part) {
        return part.equals(ReleasedData.SNAPSHOT) ? 90 : 1;
    }

    @Override
    public void write(NodeClients clients, String part) throws Exception {
        KafkaClients kafka = new KafkaClients(clients);
        kafka.createTopic("large-" + part, Map.of("max.message.bytes", MAX_BYTES));
        try (var producer = kafka.producer(Map.of("max.request.size", MAX_BYTES))) {
            for (int i = 0; i < records(part); i++) {
                KafkaClients.send(producer, "large-" + part, "key", PADDING + i);
            }
        }
    }

    @Override
    public void verify(NodeClients clients, String part) {
        List<String> records = new KafkaClients(clients).read("large-" + part, "read_committed");
        assertThat(records.size()).isEqualTo(records(part));
        for (int i = 0; i < records.size(); i++) {
            assertThat(records.get(i).equals(i + ":" + PADDING + i))
                    .as("record %d is intact", i)
                    .isTrue();
        }
    }
}
