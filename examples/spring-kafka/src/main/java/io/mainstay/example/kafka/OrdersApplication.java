package io.mainstay.example.kafka;

import org.apache.kafka.clients.admin.NewTopic;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Profiles;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.KafkaAdmin.NewTopics;

/// The application's entry point. Its profiles (`--spring.profiles.active`) select the services to
/// run: `order`, `payment`, `notification`. It exits by itself only if `order` is the only one.
@SpringBootApplication
public class OrdersApplication {

    static final String ORDERS = "orders";
    static final String PAID = "paid";
    static final String DEAD = "orders-dlt";

    private static final int PARTITIONS = 4;

    public static void main(String[] arguments) {
        ConfigurableApplicationContext context =
                SpringApplication.run(OrdersApplication.class, arguments);
        if (!context.getEnvironment().acceptsProfiles(Profiles.of("payment | notification"))) {
            System.exit(SpringApplication.exit(context));
        }
    }

    /// Spring's admin client creates these topics at startup if they do not exist.
    @Bean
    NewTopics topics() {
        return new NewTopics(topic(ORDERS), topic(PAID), topic(DEAD));
    }

    private static NewTopic topic(String name) {
        return TopicBuilder.name(name).partitions(PARTITIONS).build();
    }
}
