package io.mainstay.example.saga;

import io.mainstay.transactions.spring.Compensate;
import io.mainstay.transactions.spring.OutboxTemplate;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/// Records the customers' payments.
@Service
public class Payments {

    private final JdbcTemplate jdbc;
    private final OutboxTemplate outbox;

    public Payments(JdbcTemplate jdbc, OutboxTemplate outbox) {
        this.jdbc = jdbc;
        this.outbox = outbox;
    }

    /// One card in five is declined.
    @Compensate("refund")
    public void charge(Order order) {
        jdbc.update("insert into paid values (?, ?)", order.id(), order.cents());
        outbox.send("", Notifications.QUEUE, new Notifications.Told(order, 1));
        if (order.id() % 5 == 0) {
            throw new IllegalStateException("the card of " + order.customer() + " is refused");
        }
    }

    public void refund(Order order) {
        jdbc.update("delete from paid where id = ?", order.id());
        outbox.send("", Notifications.QUEUE, new Notifications.Told(order, -1));
    }
}
