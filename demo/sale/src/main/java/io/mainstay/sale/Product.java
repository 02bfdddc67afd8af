package io.mainstay.sale;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

import java.util.Map;

/// Serves the product and the opening time, and reveals the order path once the sale is open.
@RestController
@ConditionalOnProperty(name = "spring.application.name", havingValue = "product")
class Product {

    private final Terms terms;
    private final Captcha captcha;
    private final JdbcTemplate jdbc;
    private volatile long opensAtMs;

    Product(Terms terms, ObjectProvider<Captcha> own, JdbcTemplate jdbc) {
        this.terms = terms;
        this.captcha = own.getIfAvailable(() -> new Sums(terms.secret()));
        this.jdbc = jdbc;
        jdbc.execute("create table if not exists opening (at_ms bigint not null)");
        this.opensAtMs =
                jdbc.queryForList("select at_ms from opening", Long.class).stream()
                        .findFirst()
                        .orElse(terms.opensAtMs());
    }

    /// Changes the opening time. The gateway has no route to this endpoint.
    @PostMapping("/branch/opening")
    void open(@RequestParam("in-ms") long inMs) {
        long atMs = System.currentTimeMillis() + inMs;
        jdbc.update("delete from opening");
        jdbc.update("insert into opening values (?)", atMs);
        opensAtMs = atMs;
    }

    @GetMapping("/sale")
    Map<String, Object> sale() {
        return Map.of(
                "product", terms.product(),
                "cents", terms.cents(),
                "opensAtMs", opensAtMs,
                "nowMs", System.currentTimeMillis());
    }

    @GetMapping("/sale/question")
    Captcha.Question question() {
        return captcha.ask();
    }

    @GetMapping("/sale/way")
    ResponseEntity<Map<String, String>> way(
            @RequestParam("ticket") String ticket, @RequestParam("answer") String answer) {
        if (System.currentTimeMillis() < opensAtMs) {
            return ResponseEntity.status(425).body(Map.of("message", "It is not open yet."));
        }
        if (!captcha.isRight(ticket, answer)) {
            return ResponseEntity.status(403).body(Map.of("message", "That was not right."));
        }
        // Relative to the gateway's address, like the page.
        return ResponseEntity.ok(
                Map.of("path", terms.way().substring(1) + "?product=" + terms.product()));
    }
}
