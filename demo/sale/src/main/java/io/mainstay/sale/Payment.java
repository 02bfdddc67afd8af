package io.mainstay.sale;

import static io.mainstay.sale.Barriers.change;

import io.mainstay.transactions.client.Tcc;
import io.mainstay.transactions.client.TransactionClient;
import io.mainstay.transactions.client.TransactionException;

import jakarta.servlet.http.HttpServletRequest;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/// Charges for an order in one TCC transaction, which reserves the order, an item and the money.
@RestController
@ConditionalOnProperty(name = "spring.application.name", havingValue = "payment")
class Payment {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Terms terms;
    private final Barriers barriers;
    private final TransactionClient transactions;
    private final DiscoveryClient services;

    Payment(
            Terms terms,
            Barriers barriers,
            TransactionClient transactions,
            DiscoveryClient services,
            JdbcTemplate jdbc) {
        this.terms = terms;
        this.barriers = barriers;
        this.transactions = transactions;
        this.services = services;
        jdbc.execute(
                "create table if not exists payment (id varchar(200) primary key, order_id varchar(80) not null, cents bigint not null, state varchar(20) not null)");
    }

    /// Responds once all branches have reserved; they are confirmed shortly afterwards.
    @PostMapping("/payments")
    ResponseEntity<Map<String, String>> pay(@RequestBody Purchase purchase) {
        String json =
                "{\"order\":\"%s\",\"card\":\"%s\"}"
                        .formatted(plain(purchase.order()), plain(purchase.card()));
        try (Tcc tcc = transactions.tcc(TIMEOUT)) {
            reserve(tcc, "order", "hold-order", "close-order", "release-order", json);
            reserve(tcc, "stock", "reserve", "sell", "give-back", json);
            reserve(tcc, "payment", "hold-money", "take-money", "free-money", json);
            tcc.confirm();
            return ResponseEntity.accepted().body(Map.of("message", "It is being paid."));
        } catch (TransactionException.Failed no) {
            return Barriers.no(409, "It could not be paid.");
        } catch (TransactionException | IllegalStateException unknown) {
            return Barriers.no(503, "Nobody knows yet whether it is paid: look at the order.");
        }
    }

    /// Ids and card numbers contain only letters and digits.
    private static String plain(String text) {
        return text.replaceAll("[^A-Za-z0-9]", "");
    }

    private void reserve(
            Tcc tcc, String service, String attempt, String confirm, String cancel, String json)
            throws TransactionException {
        List<ServiceInstance> instances = services.getInstances(service);
        if (instances.isEmpty()) {
            throw new IllegalStateException("there is no " + service);
        }
        ServiceInstance one = instances.get(ThreadLocalRandom.current().nextInt(instances.size()));
        String name = "lb://" + service.toUpperCase(java.util.Locale.ROOT) + "/branch/";
        tcc.reserve(one.getUri() + "/branch/" + attempt, name + confirm, name + cancel, json);
    }

    @PostMapping("/branch/hold-money")
    ResponseEntity<Map<String, String>> hold(
            HttpServletRequest call, @RequestBody Purchase purchase) throws SQLException {
        return barriers.answer(
                call,
                connection -> {
                    if (!purchase.card().matches("\\d*[02468]")) {
                        throw new Barriers.Impossible("the card is refused");
                    }
                    change(
                            connection,
                            "insert into payment values (?, ?, ?, 'HELD')",
                            call.getParameter("gid"),
                            purchase.order(),
                            terms.cents());
                });
    }

    @PostMapping("/branch/take-money")
    ResponseEntity<Map<String, String>> take(HttpServletRequest call) throws SQLException {
        return barriers.answer(
                call,
                connection ->
                        change(
                                connection,
                                "update payment set state = 'TAKEN' where id = ?",
                                call.getParameter("gid")));
    }

    @PostMapping("/branch/free-money")
    ResponseEntity<Map<String, String>> free(HttpServletRequest call) throws SQLException {
        return barriers.answer(
                call,
                connection ->
                        change(
                                connection,
                                "delete from payment where id = ?",
                                call.getParameter("gid")));
    }
}
