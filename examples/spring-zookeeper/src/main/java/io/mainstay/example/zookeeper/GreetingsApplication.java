package io.mainstay.example.zookeeper;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import java.util.stream.Collectors;

/// Registers itself and reads a greeting from the configuration shared by all applications with its
/// name. Prints a line whenever one of these changes:
///
/// ```
/// instances <ports>    the sorted ports of all applications with its name
/// greeting <text>      the property `greeting`
/// ```
@SpringBootApplication
@EnableScheduling
public class GreetingsApplication {

    private static final String NAME = "greetings";

    private final DiscoveryClient discovery;
    private final Environment environment;
    private String shownInstances = "";
    private String shownGreeting = "";

    public GreetingsApplication(DiscoveryClient discovery, Environment environment) {
        this.discovery = discovery;
        this.environment = environment;
    }

    public static void main(String[] args) {
        SpringApplication.run(GreetingsApplication.class, args);
    }

    @Scheduled(fixedDelay = 100)
    void look() {
        String greeting = environment.getProperty("greeting", "");
        if (!greeting.equals(shownGreeting)) {
            shownGreeting = greeting;
            System.out.println("greeting " + greeting);
        }
        String instances =
                discovery.getInstances(NAME).stream()
                        .map(ServiceInstance::getPort)
                        .sorted()
                        .map(String::valueOf)
                        .collect(Collectors.joining(" "));
        if (!instances.equals(shownInstances)) {
            shownInstances = instances;
            System.out.println("instances " + instances);
        }
    }
}
