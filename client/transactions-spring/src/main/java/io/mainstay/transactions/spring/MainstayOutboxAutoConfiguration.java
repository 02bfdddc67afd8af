package io.mainstay.transactions.spring;

import io.mainstay.transactions.client.Outbox;
import io.mainstay.transactions.client.OutboxRelay;

import org.springframework.amqp.rabbit.connection.Connection;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceUtils;

import java.io.IOException;
import java.sql.SQLException;

import javax.sql.DataSource;

/// Configures a transactional outbox for applications that have a database and Spring AMQP.
@AutoConfiguration(
        // Spring Boot 3 and 4 have these classes in different packages.
        afterName = {
            "org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration",
            "org.springframework.boot.autoconfigure.amqp.RabbitAutoConfiguration",
            "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
            "org.springframework.boot.amqp.autoconfigure.RabbitAutoConfiguration"
        })
@ConditionalOnClass({DataSourceUtils.class, ConnectionFactory.class})
@ConditionalOnBean({DataSource.class, ConnectionFactory.class})
@ConditionalOnProperty(name = "mainstay.transactions.outbox", matchIfMissing = true)
@EnableConfigurationProperties(MainstayTransactionsProperties.class)
public class MainstayOutboxAutoConfiguration {

    /// Shares the connection of the application's templates.
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    OutboxRelay mainstayOutboxRelay(
            DataSource database,
            ConnectionFactory broker,
            MainstayTransactionsProperties properties)
            throws SQLException {
        if (properties.isCreateTables()) {
            Outbox.createTables(database);
        }
        return OutboxRelay.start(
                database,
                () -> {
                    Connection connection = broker.createConnection();
                    var channel = connection.getDelegate();
                    if (channel == null) {
                        throw new IOException(
                                "The Spring AMQP connection has no underlying broker connection");
                    }
                    return channel.createChannel();
                },
                properties.getOutboxPause());
    }

    @Bean
    @ConditionalOnMissingBean
    OutboxTemplate mainstayOutbox(DataSource database, OutboxRelay relay) {
        return new OutboxTemplate(database, relay);
    }
}
