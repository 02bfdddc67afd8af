package io.mainstay.sale;

import static io.mainstay.sale.Barriers.change;

import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.TransactionClient;
import io.mainstay.transactions.client.TransactionException;

import jakarta.servlet.http.HttpServletRequest;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.event.EventListener;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/// The state transitions of an order:
///
/// ```
/// WISHED -> OPEN <-> PAYING -> PAID
///              \-> GONE
/// ```
@RestController
@ConditionalOnProperty(name = "spring.application.name", havingValue = "order")
class OrderStates {

    private final JdbcTemplate jdbc;
    private final Barriers barriers;
    private final TransactionClient transactions;
    private final Pieces pieces;
    private final OrderQueue queue;

    OrderStates(
            JdbcTemplate jdbc,
            Barriers barriers,
            TransactionClient transactions,
            Pieces pieces,
            OrderQueue queue) {
        this.jdbc = jdbc;
        this.barriers = barriers;
        this.transactions = transactions;
        this.pieces = pieces;
        this.queue = queue;
    }

    static void open(JdbcTemplate jdbc, String order) {
        jdbc.update("update orders set state = 'OPEN' where id = ? and state = 'WISHED'", order);
    }

    @EventListener
    void onSubmitted(OrderQueue.Submitted event) throws InterruptedException {
        open(jdbc, event.order());
        queue.remind(event.order());
    }

    /// If this process dies between the two steps, one item stays unsold. No item is sold twice,
    /// because the stock service is authoritative.
    @EventListener
    void expire(OrderQueue.Due event) throws InterruptedException {
        String order = event.order();
        if (jdbc.update("update orders set state = 'GONE' where id = ? and state = 'OPEN'", order)
                == 1) {
            pieces.giveBack(order);
        }
    }

    /// Counts the orders that are neither paid nor expired.
    @GetMapping("/branch/undecided")
    Map<String, Integer> undecided() {
        Integer open =
                jdbc.queryForObject(
                        "select count(*) from orders where state in ('WISHED', 'OPEN', 'PAYING')",
                        Integer.class);
        return Map.of("orders", open == null ? 0 : open);
    }

    private static void step(Connection connection, String from, String to, String order)
            throws SQLException {
        if (change(
                        connection,
                        "update orders set state = ? where id = ? and state = ?",
                        to,
                        order,
                        from)
                == 0) {
            throw new Barriers.Impossible("the order is not " + from);
        }
    }

    @PostMapping("/branch/hold-order")
    ResponseEntity<Map<String, String>> hold(
            HttpServletRequest call, @RequestBody Purchase purchase) throws SQLException {
        return barriers.answer(
                call, connection -> step(connection, "OPEN", "PAYING", purchase.order()));
    }

    private boolean isPaid(String order) {
        return !jdbc.queryForList(
                        "select id from orders where id = ? and state = 'PAID'",
                        String.class,
                        order)
                .isEmpty();
    }

    /// The buyer is notified if and only if this commits, regardless of crashes.
    @PostMapping("/branch/close-order")
    ResponseEntity<Map<String, String>> close(
            HttpServletRequest call, @RequestBody Purchase purchase)
            throws SQLException, TransactionException {
        if (isPaid(purchase.order())) {
            return Barriers.DONE;
        }
        transactions
                .message("lb://ORDER/branch/was-closed")
                .to(
                        "lb://NOTIFICATION/branch/notify",
                        "{\"order\":\"" + purchase.order() + "\",\"card\":\"\"}")
                .send(
                        barriers.database(),
                        connection ->
                                Barrier.of(call.getQueryString())
                                        .run(
                                                connection,
                                                same ->
                                                        step(
                                                                same,
                                                                "PAYING",
                                                                "PAID",
                                                                purchase.order())));
        return Barriers.DONE;
    }

    @RequestMapping("/branch/was-closed")
    ResponseEntity<Map<String, String>> wasClosed(HttpServletRequest call) throws SQLException {
        return Barrier.of(call.getQueryString()).wasCommitted(barriers.database())
                ? Barriers.DONE
                : Barriers.no(409, "it was not committed");
    }

    /// The payment deadline may have passed while the order was held, so another check is
    /// scheduled.
    @PostMapping("/branch/release-order")
    ResponseEntity<Map<String, String>> release(
            HttpServletRequest call, @RequestBody Purchase purchase)
            throws SQLException, InterruptedException {
        var answer =
                barriers.answer(
                        call, connection -> step(connection, "PAYING", "OPEN", purchase.order()));
        queue.remind(purchase.order());
        return answer;
    }
}
