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

/// Notifies buyers of their successful payment.
@RestController
@ConditionalOnProperty(name = "spring.application.name", havingValue = "notification")
class Notification {

    private final Barriers barriers;

    Notification(Barriers barriers, JdbcTemplate jdbc) {
        this.barriers = barriers;
        jdbc.execute(
                "create table if not exists notified (order_id varchar(80) primary key, times int not null)");
    }

    @PostMapping("/branch/notify")
    ResponseEntity<Map<String, String>> notifyCustomer(
            HttpServletRequest call, @RequestBody Purchase paid) throws SQLException {
        return barriers.answer(
                call,
                connection ->
                        change(
                                connection,
                                "merge into notified t using (values (?)) n (id) on t.order_id = n.id when matched then update set times = times + 1 when not matched then insert values (n.id, 1)",
                                paid.order()));
    }
}
