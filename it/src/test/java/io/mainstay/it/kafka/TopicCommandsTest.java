package io.mainstay.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Tests topics and consumer groups through the admin API, which the CLI commands use.
class TopicCommandsTest {

    @TempDir Path directory;

    @Test
    void topicsAreCreatedAndLagIsReported() throws Exception {
        try (NodeProcess node = NodeProcess.start(directory)) {
            String api = node.httpUrl() + "/api/v1/messaging/";
            String wish = "{\"partitions\":1,\"settings\":{\"retention.ms\":\"-1\"}}";
            assertThat(TestHttp.call("PUT", api + "topics/orders", wish).status()).isEqualTo(200);
            assertThat(TestHttp.call("PUT", api + "topics/or%20ders", wish).status())
                    .isEqualTo(400);
            try (KafkaProducer<String, String> producer = KafkaClientsTest.producer(node);
                    KafkaConsumer<String, String> consumer =
                            KafkaClientsTest.consumer(node, "group.id", "billing")) {
                producer.send(new ProducerRecord<>("orders", "one")).get();
                consumer.subscribe(List.of("orders"));
                while (consumer.poll(Duration.ofMillis(200)).isEmpty()) {
                    assertThat(node.process().isAlive()).isTrue();
                }
                consumer.commitSync();
                producer.send(new ProducerRecord<>("orders", "two")).get();

                assertThat(TestHttp.get(api + "topics").body())
                        .contains("\"name\":\"orders\",\"partitions\":1,\"records\":2");
                assertThat(TestHttp.get(api + "topics/orders").body())
                        .contains("\"changed\":{\"retention.ms\":\"-1\"}");
                String records = api + "topics/orders/partitions/0/records?";
                assertThat(TestHttp.get(records + "from=earliest&count=1").body())
                        .contains("\"offset\":0,", "\"payload\":\"one\"", "\"next\":1")
                        .doesNotContain("two");
                assertThat(TestHttp.get(records + "from=1").body())
                        .contains("\"payload\":\"two\"", "\"next\":2")
                        .doesNotContain("one");
                assertThat(TestHttp.get(records + "from=2020-01-01T00:00:00Z").body())
                        .contains("one", "two");
                assertThat(TestHttp.get(records + "key=nobody").body()).contains("\"items\":[]");
                assertThat(TestHttp.get(records + "from=99").status()).isEqualTo(409);
                assertThat(TestHttp.get(records + "from=soon").status()).isEqualTo(400);
                assertThat(TestHttp.get(api + "groups").body()).contains("\"name\":\"billing\"");
                assertThat(TestHttp.get(api + "groups/billing").body())
                        .contains("\"offset\":1,\"end\":2,\"lag\":1");
                String billing = api + "groups/billing/topics/orders";
                String back = "{\"to\":\"earliest\"}";
                assertThat(TestHttp.call("PUT", billing, back).status()).isEqualTo(409);
                consumer.close();
                assertThat(TestHttp.call("PUT", billing, back).body())
                        .contains("{\"partition\":0,\"from\":1,\"to\":0}");
                assertThat(TestHttp.get(api + "groups/billing").body()).contains("\"lag\":2");
                assertThat(TestHttp.call("PUT", billing, "{\"to\":\"soon\"}").status())
                        .isEqualTo(400);
            }
            assertThat(TestHttp.call("DELETE", api + "topics/orders", "").status()).isEqualTo(200);
            assertThat(TestHttp.get(api + "topics/orders").status()).isEqualTo(404);
        }
    }
}
