package io.mainstay.sale;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.LockClient;
import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.TransactionClient;

import org.springframework.amqp.rabbit.connection.ConnectionNameStrategy;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

import java.net.URI;
import java.sql.SQLException;

import javax.sql.DataSource;

/// The application's entry point. `--spring.application.name` selects the service to run.
@SpringBootApplication
@EnableConfigurationProperties(Terms.class)
public class SaleService {

    public static void main(String[] arguments) {
        SpringApplication.run(SaleService.class, arguments);
    }

    @Bean
    TransactionClient transactions(Terms terms, @Value("${spring.application.name}") String name) {
        return TransactionClient.to(terms.transactions()).named(name);
    }

    /// All services of the demo have one address, so only a name tells their connections apart.
    @Bean
    ConnectionNameStrategy connectionName(@Value("${spring.application.name}") String name) {
        return factory -> name;
    }

    /// The client for the node's counters and Bloom filters.
    @Bean
    LockClient counters(Terms terms) {
        return LockClient.of(URI.create(terms.node()), Credentials.NONE);
    }

    @Bean
    Barriers barriers(DataSource database) throws SQLException {
        Barrier.createTable(database);
        return new Barriers(database);
    }
}
