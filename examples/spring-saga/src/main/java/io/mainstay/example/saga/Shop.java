package io.mainstay.example.saga;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import java.util.Map;

/// Places the orders `--first` to `--last`, then keeps running to handle the remaining
/// compensations.
@SpringBootApplication
@RestController
public class Shop {

    private final Orders orders;
    private final JdbcTemplate jdbc;
    private final int first;
    private final int last;

    public Shop(Orders orders, JdbcTemplate jdbc, Environment environment) {
        this.orders = orders;
        this.jdbc = jdbc;
        this.first = environment.getProperty("first", Integer.class, 1);
        this.last = environment.getProperty("last", Integer.class, 0);
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @EventListener(ApplicationReadyEvent.class)
    void run() {
        for (int id = first; id <= last; id++) {
            try {
                orders.order(new Order(id, "customer " + id, 100L * id));
                System.out.println("order " + id + " taken");
            } catch (RuntimeException e) {
                System.out.println("order " + id + " refused: " + e.getMessage());
            }
        }
        System.out.println("orders done");
    }

    private int number(String sql) {
        Integer found = jdbc.queryForObject(sql, Integer.class);
        return found == null ? 0 : found;
    }

    /// Returns the totals that must be consistent with each other.
    @GetMapping("/books")
    Map<String, Integer> books() {
        return Map.of(
                "stock", number("select amount from stock"),
                "taken", number("select count(*) from taken"),
                "paid", number("select count(*) from paid"),
                "both", number("select count(*) from taken join paid on taken.id = paid.id"),
                "told", number("select coalesce(sum(charges), 0) from told"),
                "waiting", number("select count(*) from outbox_message"));
    }
}
