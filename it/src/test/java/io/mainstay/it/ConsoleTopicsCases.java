package io.mainstay.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.TestHttp;

import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

/// Tests the console's pages for Kafka topics and consumer groups.
abstract class ConsoleTopicsCases extends ConsoleCases {

    @Test
    void topicsShowLagAndGroupOffsetsAreReset() throws Exception {
        browser.click("Topics");
        browser.awaitText(".notice", "bootstrap.servers=127.0.0.1:" + node.kafkaPort());
        browser.click("New topic\u2026");
        browser.fill("name", "payments");
        browser.fill("partitions", "2");
        browser.fill("settings", "retention.ms=60000000");
        browser.click("Create");
        browser.awaitText("h1", "payments");
        browser.click("Settings");
        browser.awaitText(".fields, table", "60000000");

        readOneOfThree("billing", new TopicPartition("payments", 0));
        browser.click("All topics");
        browser.awaitText(".list tbody tr", "payments");
        browser.click("Consumer groups");
        browser.awaitText(".list tbody tr", "billing");
        browser.click("billing");
        browser.awaitText("tbody tr", "payments");
        browser.awaitText(".plot", "Lag");
        browser.awaitText("[data-label=lag]", "2");

        browser.click("Reset offsets\u2026");
        browser.click("Preview");
        browser.awaitText("dialog li", "partition 0: from 1 to 0");
        browser.click("Reset");
        browser.awaitText("[data-label=lag]", "3");

        browser.click("payments");
        browser.awaitText("h1", "payments");

        browser.awaitText("[aria-label=Records] tbody th", "record 2");
        assertThat(browser.errors()).isEmpty();
        browser.click("Delete\u2026");
        browser.click("Delete");
        browser.awaitText(".notice", "No topics.");
        // The page may poll the topic while it is being deleted.
        assertThat(browser.errors())
                .allMatch(line -> line.contains("/topics/payments") && line.contains(" 404 "));
    }

    @Test
    void closedResourceIsListedApartAndOpened() throws Exception {
        browser.navigate(node.httpUrl() + "/#/topics/acls");
        for (String topic : List.of("cards", "wages")) {
            addAcl(topic);
            browser.click("Remove\u2026");
            browser.awaitText("dialog", "stays closed");
            browser.click("Remove");
            browser.awaitText(".notice", "No ACLs");
        }
        browser.awaitText("Closed resources: 2");
        addAcl("invoices");

        // The search and the order of the ACLs do not apply to the closed resources.
        browser.navigate(node.httpUrl() + "/#/topics/acls?find=absent&sort=permission");
        browser.awaitText("No ACL matches the search.");
        browser.awaitText("tbody", "wages");
        browser.saveScreenshots("closed-resources");

        browser.click("Open to all\u2026");
        browser.awaitText("dialog", "cards");
        browser.click("Open to all");
        browser.awaitText("Closed resources: 1");
        browser.awaitNoText("main", "cards");
        browser.click("Open to all\u2026");
        browser.click("Open to all");
        browser.awaitNoText("main", "Closed resources");
        assertThat(TestHttp.get(node.httpUrl() + "/api/v1/messaging/acls/closed").body())
                .doesNotContain("cards", "wages");
        assertThat(browser.errors()).isEmpty();
    }

    private void addAcl(String topic) {
        browser.click("New ACL\u2026");
        browser.fill("user", "billing");
        browser.fill("name", topic);
        browser.click("Add");
        browser.awaitText("tbody", "User:billing");
    }

    private void readOneOfThree(String group, TopicPartition from) throws Exception {
        Map<String, Object> client =
                Map.of("bootstrap.servers", "127.0.0.1:" + node.kafkaPort(), "group.id", group);
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                client, new StringSerializer(), new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        new KafkaConsumer<>(
                                client, new StringDeserializer(), new StringDeserializer())) {
            for (int i = 0; i < 3; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        from.topic(), from.partition(), "", "record " + i))
                        .get();
            }
            consumer.assign(List.of(from));
            consumer.commitSync(Map.of(from, new OffsetAndMetadata(1)));
        }
    }
}
