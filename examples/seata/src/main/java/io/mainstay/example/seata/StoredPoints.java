package io.mainstay.example.seata;

import org.apache.seata.core.context.RootContext;
import org.apache.seata.rm.tcc.api.BusinessActionContext;
import org.springframework.boot.autoconfigure.jdbc.DataSourceProperties;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;

/// Counts the confirms and cancels of each transaction's points. Uses its own connections,
/// bypassing Seata's data source, as a separate service would.
@Component
public class StoredPoints implements Points {

    private static final int NO_ORDER = -1;

    private final JdbcTemplate database;

    StoredPoints(DataSourceProperties source) {
        database = new JdbcTemplate(source.initializeDataSourceBuilder().build());
    }

    /// Fails if the branch has already been cancelled.
    @Override
    public boolean reserve(BusinessActionContext context, int order) {
        return insert(RootContext.getXID(), order, 0);
    }

    @Override
    public boolean confirm(BusinessActionContext context) {
        return count("confirmed", context.getXid());
    }

    /// Also succeeds if nothing was reserved, because the application may have exited before the
    /// reservation.
    @Override
    public boolean cancel(BusinessActionContext context) {
        return count("cancelled", context.getXid()) || insert(context.getXid(), NO_ORDER, 1);
    }

    private boolean insert(String xid, int order, int cancelled) {
        return database.update(
                        "insert into points (xid, number, confirmed, cancelled) values (?, ?, 0, ?)",
                        xid,
                        order,
                        cancelled)
                == 1;
    }

    private boolean count(String what, String xid) {
        return database.update(
                        "update points set " + what + " = " + what + " + 1 where xid = ?", xid)
                == 1;
    }
}
