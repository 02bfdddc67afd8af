package io.mainstay.demo.service;

import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/// Notifies the customer once for each paid order.
@Component
@Profile("queue")
@ConditionalOnProperty(name = "spring.application.name", havingValue = "notification")
class NotificationListener {
    private final Books books;

    NotificationListener(Books books) {
        this.books = books;
    }

    @RabbitListener(queues = OrderQueues.NOTIFICATION)
    public void tell(String order) {
        books.enter("notified", order);
    }
}
