package io.mainstay.example.kafka;

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.context.annotation.Profile;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

/// Consumes paid orders. Records of aborted transactions are never delivered here (see
/// `isolation-level` in `application.yml`).
@Component
@Profile("notification")
class NotificationService {

    @KafkaListener(topics = OrdersApplication.PAID, groupId = "notification")
    public void tell(ConsumerRecord<String, String> order) {
        System.out.println(
                "told " + order.value() + " " + order.partition() + ":" + order.offset());
    }
}
