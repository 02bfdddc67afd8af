package io.mainstay.sale;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Set;
import java.util.TreeSet;

/// Checks the services' databases for consistency while no service is running: `java ...
/// io.mainstay.sale.Audit DIRECTORY`. Prints one line per invariant, and exits with 1 if any is
/// violated.
public final class Audit {

    private final String folder;
    private boolean holds = true;

    private Audit(String folder) {
        this.folder = folder;
    }

    public static void main(String[] arguments) throws SQLException {
        Audit audit = new Audit(arguments[0]);
        audit.run();
        System.exit(audit.holds ? 0 : 1);
    }

    private Set<String> texts(String service, String sql) throws SQLException {
        Set<String> texts = new TreeSet<>();
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:h2:file:" + folder + "/" + service + ";IFEXISTS=TRUE",
                                "sa",
                                "");
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                texts.add(rows.getString(1));
            }
        }
        return texts;
    }

    private int number(String service, String sql) throws SQLException {
        return Integer.parseInt(texts(service, sql).iterator().next());
    }

    private void check(String rule, boolean held, String detail) {
        holds &= held;
        System.out.printf("%-4s %s (%s)%n", held ? "ok" : "NO", rule, detail);
    }

    private void run() throws SQLException {
        int amount = number("stock", "select amount from item");
        int reserved = number("stock", "select reserved from item");
        int sold = number("stock", "select sold from item");
        Set<String> paid = texts("order", "select id from orders where state = 'PAID'");
        Set<String> taken = texts("payment", "select order_id from payment where state = 'TAKEN'");
        int payments = number("payment", "select count(*) from payment where state = 'TAKEN'");
        Set<String> notified = texts("notification", "select order_id from notified");
        check("never oversold", sold <= amount, "%d of %d sold".formatted(sold, amount));
        check(
                "every sold piece belongs to a paid order",
                sold == paid.size(),
                "%d sold, %d orders paid".formatted(sold, paid.size()));
        check(
                "every paid order is paid once",
                taken.equals(paid) && payments == paid.size(),
                payments + " payments");
        int held = number("payment", "select count(*) from payment where state = 'HELD'");
        int open =
                number("order", "select count(*) from orders where state in ('WISHED', 'PAYING')");
        check(
                "every reservation is settled",
                reserved == 0 && held == 0 && open == 0,
                "%d pieces, %d payments and %d orders in between".formatted(reserved, held, open));
        check("every customer is notified", notified.equals(paid), notified.size() + " notified");
    }
}
