package io.mainstay.sale;

import io.mainstay.client.lock.LockException;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

import redis.clients.jedis.exceptions.JedisException;

import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/// Accepts one order per buyer while items are left. Most buyers get an immediate "sold out" from
/// this process, without a remote call.
@RestController
@ConditionalOnProperty(name = "spring.application.name", havingValue = "order")
class Orders {

    /// Max orders processed concurrently. Hundreds would be no faster, and each needs connections.
    private static final int AT_ONCE = 24;

    private static final long PATIENCE_MS = 5_000;

    private final Terms terms;
    private final JdbcTemplate jdbc;
    private final Pieces pieces;
    private final OrderQueue queue;
    private final Semaphore room = new Semaphore(AT_ONCE);

    Orders(Terms terms, JdbcTemplate jdbc, Pieces pieces, OrderQueue queue) {
        this.terms = terms;
        this.jdbc = jdbc;
        this.pieces = pieces;
        this.queue = queue;
        jdbc.execute(
                "create table if not exists orders (id varchar(80) primary key, buyer varchar(600) not null, state varchar(20) not null)");
    }

    /// Resumes the orders that were in progress when this process died. The stock service decides
    /// at payment time whether an item is left for them.
    @EventListener(ApplicationReadyEvent.class)
    void goOn() throws InterruptedException {
        boolean allSubmitted;
        do {
            allSubmitted = true;
            for (String order :
                    jdbc.queryForList(
                            "select id from orders where state = 'WISHED'", String.class)) {
                allSubmitted &= queue.submit(order);
            }
        } while (!allSubmitted);
    }

    private static ResponseEntity<Map<String, String>> said(int status, String message) {
        return ResponseEntity.status(status).body(Map.of("message", message));
    }

    private static ResponseEntity<Map<String, String>> later() {
        return said(503, "Too many at once: try again.");
    }

    @PostMapping("/orders/{way}")
    ResponseEntity<Map<String, String>> order(
            @PathVariable("way") String way,
            @RequestParam("product") String product,
            @RequestHeader("X-User") String buyer)
            throws InterruptedException {
        if (!terms.way().endsWith("/" + way)) {
            return said(404, "There is nothing here.");
        }
        if (pieces.areGone()) {
            return said(410, "Sold out.");
        }
        if (!room.tryAcquire(PATIENCE_MS, TimeUnit.MILLISECONDS)) {
            return later();
        }
        try {
            return pieces.areGone() ? said(410, "Sold out.") : take(product, buyer);
        } catch (LockException | JedisException unavailable) {
            return later();
        } finally {
            room.release();
        }
    }

    private ResponseEntity<Map<String, String>> take(String product, String buyer)
            throws InterruptedException {
        if (!pieces.isKnown(product)) {
            return said(404, "There is nothing here.");
        }
        String order = Seal.of(terms.secret(), "order of " + buyer + " for " + product);
        try {
            jdbc.update("insert into orders values (?, ?, 'WISHED')", order, buyer);
        } catch (DuplicateKeyException again) {
            return ResponseEntity.accepted().body(Map.of("order", order));
        }
        boolean wished = false;
        try {
            if (!pieces.takeOne(order)) {
                return said(410, "Sold out.");
            }
            wished = queue.submit(order);
            return wished ? ResponseEntity.accepted().body(Map.of("order", order)) : later();
        } finally {
            if (!wished) {
                // The order was not queued, so it would never be opened. An item already taken from
                // the counter stays unsold.
                jdbc.update("delete from orders where id = ? and state = 'WISHED'", order);
            }
        }
    }

    @GetMapping("/orders")
    ResponseEntity<Map<String, String>> order(
            @RequestParam("order") String order, @RequestHeader("X-User") String buyer) {
        List<String> states =
                jdbc.queryForList(
                        "select state from orders where id = ? and buyer = ?",
                        String.class,
                        order,
                        buyer);
        return states.isEmpty()
                ? said(404, "There is no such order.")
                : ResponseEntity.ok(Map.of("state", states.get(0)));
    }
}
