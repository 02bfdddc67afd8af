package io.mainstay.example.stream;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Profiles;

/// The application's entry point. Its profile (`--spring.profiles.active`) selects the service to
/// run: `order`, which exits by itself, or `payment`.
@SpringBootApplication
public class StreamApplication {

    public static void main(String[] arguments) {
        ConfigurableApplicationContext context =
                SpringApplication.run(StreamApplication.class, arguments);
        if (context.getEnvironment().acceptsProfiles(Profiles.of("order"))) {
            // The AMQP client's threads would keep the JVM alive.
            System.exit(SpringApplication.exit(context));
        }
    }
}
