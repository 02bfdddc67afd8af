package io.mainstay.example.seata;

import org.apache.seata.spring.annotation.GlobalTransactional;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Service;

/// Places orders atomically, with two local transactions in AT mode and one branch in TCC mode.
@Service
public class Orders {

    static final int ITEMS = 3;

    private final JdbcTemplate database;
    private final Points points;

    Orders(JdbcTemplate database, Points points) {
        this.database = database;
        this.points = points;
    }

    /// Every fourth order fails at the very end, after all its work is done.
    @GlobalTransactional(name = "order", timeoutMills = 20_000)
    public void take(int order) {
        database.update("update stock set amount = amount - 1 where id = ?", order % ITEMS);
        database.update("insert into sold (id, item) values (?, ?)", order, order % ITEMS);
        points.reserve(null, order);
        if (order % 4 == 0) {
            throw new IllegalStateException("refused");
        }
    }
}
