package io.mainstay.sale;

import io.mainstay.client.lock.LockClient;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/// Keeps the stock in one of the node's counters.
@Component
@ConditionalOnProperty(name = "spring.application.name", havingValue = "order")
@ConditionalOnProperty(name = "sale.stock", havingValue = "counter")
record NodeStockCounter(Terms terms, LockClient node) implements StockCounter {

    @Override
    public boolean take(String order) throws InterruptedException {
        return node.take(terms.counter(), -1, 0).isPresent();
    }

    @Override
    public void giveBack(String order) throws InterruptedException {
        node.take(terms.counter(), 1, 0);
    }
}
