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

    private final Terms terms;
    private final LockClient node;
    private volatile long soldOutUntilMs;

    Pieces(Terms terms, LockClient node) {
        this.terms = terms;
        this.node = node;
    }

    boolean isKnown(String product) throws InterruptedException {
        return node.mayKnow(FILTER, product);
    }

    /// Whether this process recently found the counter at zero.
    boolean areGone() {
        return System.currentTimeMillis() < soldOutUntilMs;
    }

    /// @return whether an item was available
    boolean takeOne() throws InterruptedException {
        boolean taken = node.take(terms.counter(), -1, 0).isPresent();
        if (!taken) {
            soldOutUntilMs = System.currentTimeMillis() + SOLD_OUT_MS;
        }
        return taken;
    }

    void giveBack() throws InterruptedException {
        node.take(terms.counter(), 1, 0);
    }
}
