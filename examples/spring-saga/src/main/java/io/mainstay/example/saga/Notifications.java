package io.mainstay.example.saga;

import io.mainstay.transactions.spring.Idempotent;

import org.springframework.amqp.core.Queue;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.stereotype.Service;

/// Notifies customers, once per event.
@Service
public class Notifications {

    static final String QUEUE = "notifications";

    /// @param charges 1 for a charge, -1 for a refund
    public record Told(Order order, int charges) {}

    private final JdbcTemplate jdbc;

    public Notifications(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Bean
    static Queue notificationQueue() {
        return new Queue(QUEUE);
    }

    @RabbitListener(queues = QUEUE)
    @Idempotent("#messageId")
    public void tell(String body, @Header("amqp_messageId") String messageId) {
        jdbc.update(
                "insert into told values (?, ?)",
                messageId,
                body.contains("\"charges\":-1") ? -1 : 1);
    }
}
