package io.mainstay.example.amqp;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Profiles;

/// The application's entry point. Its profiles (`--spring.profiles.active`) select the services to
/// run: `order`, `payment`, `notification`. It exits by itself only if `order` is the only one.
@SpringBootApplication
public class OrdersApplication {

    public static void main(String[] arguments) {
        ConfigurableApplicationContext context =
                SpringApplication.run(OrdersApplication.class, arguments);
        if (!context.getEnvironment().acceptsProfiles(Profiles.of("payment | notification"))) {
            // The AMQP client's threads would keep the JVM alive.
            System.exit(SpringApplication.exit(context));
        }
    }
}
