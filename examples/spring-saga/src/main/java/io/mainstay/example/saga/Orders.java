package io.mainstay.example.saga;

import io.mainstay.transactions.spring.Saga;

import org.springframework.stereotype.Service;

/// Places orders. Each order completes entirely or is compensated.
@Service
public class Orders {

    private final Stock stock;
    private final Payments payments;

    public Orders(Stock stock, Payments payments) {
        this.stock = stock;
        this.payments = payments;
    }

    /// One customer in seven cancels after all steps are done.
    @Saga(timeoutSeconds = 5)
    public void order(Order order) {
        stock.take(order);
        payments.charge(order);
        if (order.id() % 7 == 0) {
            throw new IllegalStateException(order.customer() + " changes her mind");
        }
    }
}
