package io.mainstay.sale;

import io.mainstay.client.lock.LockClient;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/// Tracks the items left to order in a counter on the node. It rejects most buyers before they
/// reach a database; the stock service is authoritative.
@Component
@ConditionalOnProperty(name = "spring.application.name", havingValue = "order")
class Pieces {

    /// The Bloom filter of known products, so that made-up ids cause no database query.
    private static final String FILTER = "sale.products";

    /// The time for which "sold out" is cached. It is short, because an item may be returned.
    private static final long SOLD_OUT_MS = 500;

    private final StockCounter counter;
    private final LockClient node;
    private volatile long soldOutUntilMs;

    Pieces(StockCounter counter, LockClient node) {
        this.counter = counter;
        this.node = node;
    }

    boolean isKnown(String product) throws InterruptedException {
        return node.mightContain(FILTER, product);
    }

    /// Whether this process recently found the counter at zero.
    boolean areGone() {
        return System.currentTimeMillis() < soldOutUntilMs;
    }

    /// @return whether an item was available
    boolean takeOne(String order) throws InterruptedException {
        boolean taken = counter.take(order);
        if (!taken) {
            soldOutUntilMs = System.currentTimeMillis() + SOLD_OUT_MS;
        }
        return taken;
    }

    void giveBack(String order) throws InterruptedException {
        counter.giveBack(order);
    }
}
