package io.mainstay.example.saga;

import io.mainstay.transactions.spring.Compensate;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/// Manages the items in stock.
@Service
public class Stock {

    private final JdbcTemplate jdbc;

    public Stock(JdbcTemplate jdbc) {
        this.jdbc = jdbc;
    }

    @Compensate("putBack")
    public void take(Order order) {
        jdbc.update("update stock set amount = amount - 1");
        jdbc.update("insert into taken values (?)", order.id());
    }

    public void putBack(Order order) {
        jdbc.update("update stock set amount = amount + 1");
        jdbc.update("delete from taken where id = ?", order.id());
    }
}
