package fixture;

import org.springframework.aop.support.AopUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.stereotype.Component;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.GlobalStatus;
import org.apache.seata.core.model.TransactionManager;
import org.apache.seata.rm.datasource.DataSourceProxy;
import org.apache.seata.tm.TransactionManagerHolder;

/** AT mode, using only APIs that Seata 1.4 also has. Each scenario takes "commit" or "rollback". */
@Component("at")
public class AtScenarios {

    private final DataSource source;
    private final JdbcTemplate database;

    public AtScenarios(DataSource source) {
        // The 1.4 starter proxies only a data source that the application defines itself.
        this.source = AopUtils.isAopProxy(source) ? source : new DataSourceProxy(source);
        this.database = new JdbcTemplate(this.source);
    }

    private static TransactionManager manager() {
        return TransactionManagerHolder.get();
    }

    /** Runs the work in a new global transaction, which stays open. Returns its xid. */
    static String begin(Callable<?> work) throws Exception {
        String xid = manager().begin(null, null, "scenario", 600_000);
        RootContext.bind(xid);
        try {
            work.call();
        } finally {
            RootContext.unbind();
        }
        return xid;
    }

    static String end(String xid, String how) throws Exception {
        GlobalStatus status = how.equals("commit") ? manager().commit(xid) : manager().rollback(xid);
        return xid + " " + status;
    }

    public String insertOneByOne(String how) throws Exception {
        Callable<?> inserts =
                () -> {
                    for (int id = 0; id < 210; id++) {
                        database.update("insert into sold (id) values (?)", id);
                    }
                    return null;
                };
        return end(begin(inserts), how);
    }

    /** Works for 8 s, and takes 9 s to roll back. */
    public String insertSlowly(String how) throws Exception {
        Callable<?> insert =
                () -> {
                    database.update("insert into slow (id) values (?)", 1);
                    return database.queryForList("select sleep(8)");
                };
        return end(begin(insert), how);
    }

    public String updateOneRow(String how) throws Exception {
        return end(
                begin(() -> database.update("update stock set amount = amount + 1 where id = 1")),
                how);
    }

    public String updateAllRows(String how) throws Exception {
        return end(begin(() -> database.update("update wide set amount = amount + 1")), how);
    }

    public String dirtyWrite(String how) throws Exception {
        String xid = begin(() -> database.update("update stock set amount = 1 where id = 1"));
        database.update("update stock set amount = 2 where id = 1");
        return end(xid, how);
    }

    /** Commits a local transaction while it blocks another transaction's rollback of its row. */
    public String conflictWithRollback(String how) throws Exception {
        String owner = begin(() -> database.update("update stock set amount = 1 where id = 2"));
        FutureTask<String> rollback = new FutureTask<>(() -> end(owner, "rollback"));
        StringBuilder result = new StringBuilder();
        Callable<?> conflict =
                () -> {
                    try (Connection connection = source.getConnection()) {
                        connection.setAutoCommit(false);
                        connection
                                .prepareStatement("update stock set amount = 2 where id = 2")
                                .executeUpdate();
                        new Thread(rollback).start();
                        while (manager().getStatus(owner) == GlobalStatus.Begin) {
                            LockSupport.parkNanos(10_000_000);
                        }
                        connection.commit();
                    } catch (SQLException failure) {
                        result.append(failure.getClass().getSimpleName());
                    }
                    return null;
                };
        end(begin(conflict), how);
        rollback.get();
        return owner + " " + result;
    }
}
