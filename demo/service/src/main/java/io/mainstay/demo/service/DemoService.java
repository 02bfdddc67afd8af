package io.mainstay.demo.service;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/// The application's entry point. `--spring.application.name` selects the service to run.
@SpringBootApplication
public class DemoService {

    public static void main(String[] arguments) {
        SpringApplication.run(DemoService.class, arguments);
    }

    /// A builder for calls by service name, such as `http://payment/...`. It is not the default
    /// builder, because the Eureka client uses that one to reach its server.
    @Bean(defaultCandidate = false)
    @LoadBalanced
    RestClient.Builder byName() {
        return RestClient.builder();
    }
}
