package io.mainstay.sale;

import static io.mainstay.sale.Barriers.change;

import jakarta.servlet.http.HttpServletRequest;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

import java.sql.SQLException;
import java.util.Map;

/// Manages the items in stock. Its table is the source of truth; the counter in front of it only
/// rejects most buyers earlier.
@RestController
@ConditionalOnProperty(name = "spring.application.name", havingValue = "stock")
class Stock {

    private final Terms terms;
    private final Barriers barriers;

    Stock(Terms terms, Barriers barriers, JdbcTemplate jdbc) {
        this.terms = terms;
        this.barriers = barriers;
        jdbc.execute(
                "create table if not exists item (amount int not null, reserved int not null, sold int not null)");
        jdbc.execute(
                "create table if not exists reservation (id varchar(200) primary key, state varchar(20) not null)");
        jdbc.update(
                "insert into item select ?, 0, 0 from (select count(*) as n from item) there where n = 0",
                terms.amount());
    }

    @PostMapping("/branch/reserve")
    ResponseEntity<Map<String, String>> reserve(
            HttpServletRequest call, @RequestBody Purchase purchase) throws SQLException {
        return barriers.answer(
                call,
                connection -> {
                    if (change(
                                    connection,
                                    "update item set reserved = reserved + 1 where reserved + sold < amount")
                            == 0) {
                        throw new Barriers.Impossible("sold out");
                    }
                    change(
                            connection,
                            "insert into reservation values (?, 'RESERVED')",
                            call.getParameter("gid"));
                });
    }

    @PostMapping("/branch/sell")
    ResponseEntity<Map<String, String>> sell(HttpServletRequest call) throws SQLException {
        return barriers.answer(
                call,
                connection -> {
                    change(connection, "update item set reserved = reserved - 1, sold = sold + 1");
                    change(
                            connection,
                            "update reservation set state = 'SOLD' where id = ?",
                            call.getParameter("gid"));
                });
    }

    @PostMapping("/branch/give-back")
    ResponseEntity<Map<String, String>> giveBack(HttpServletRequest call) throws SQLException {
        return barriers.answer(
                call,
                connection -> {
                    if (!terms.forgetful()) {
                        change(connection, "update item set reserved = reserved - 1");
                        change(
                                connection,
                                "delete from reservation where id = ?",
                                call.getParameter("gid"));
                    }
                });
    }
}
