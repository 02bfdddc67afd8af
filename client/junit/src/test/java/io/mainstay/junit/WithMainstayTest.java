package io.mainstay.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.amqp.core.AmqpAdmin;
import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;

@WithMainstay
@SpringBootTest
@Timeout(600)
class WithMainstayTest {

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    @Test
    void stockClientsUseTheNodeInsteadOfTheConfiguredServers(
            @Autowired StringRedisTemplate redis,
            @Autowired AmqpAdmin admin,
            @Autowired RabbitTemplate rabbit) {
        admin.declareQueue(new Queue("orders"));
        rabbit.convertAndSend("orders", "first");
        redis.opsForValue().set("last", (String) rabbit.receiveAndConvert("orders", 60_000));

        assertThat(redis.opsForValue().get("last")).isEqualTo("first");
    }

    @Test
    void everyPropertyHasAListener(MainstayNode node) {
        assertThat(node.properties().values()).noneMatch(value -> value.matches("(.*:)?0(/.*)?"));
        assertThatThrownBy(() -> node.port("mysql")).hasMessageContaining("redis");
    }

    @Test
    void serverIsNotOnTheClassPath() {
        assertThatThrownBy(() -> Class.forName("io.mainstay.server.Main"))
                .isInstanceOf(ClassNotFoundException.class);
    }

    @Test
    void separateNodeHasItsOwnPortsAndLeavesNothing(MainstayNode shared) throws Exception {
        Path home;
        try (MainstayNode node = MainstayNode.start("node.id=separate")) {
            home = node.log().getParent();
            assertThat(node.properties().keySet()).isEqualTo(shared.properties().keySet());
            assertThat(overview(node)).contains("separate");
        }
        shared.close();

        assertThat(home).doesNotExist();
        assertThat(overview(shared)).contains("from-the-file");
    }

    @Test
    void failedStartNamesTheCause() {
        assertThatThrownBy(() -> MainstayNode.start("no.such-key=1"))
                .hasMessageContaining("no.such-key");
    }

    private static String overview(MainstayNode node) throws Exception {
        URI uri = URI.create("http://" + node.address("http") + "/api/v1/overview");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
