package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.ExamplePaths;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Runs stock Spring Boot ordering applications with Seata's starter, with their database and their
/// node.
final class SeataShop implements AutoCloseable {

    private static final int ITEMS = 3;
    private static final int STOCK = 100_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(8);
    private static final Pattern TAKEN = Pattern.compile("(?m)^order (\\d+) taken$");

    private final Path directory;
    private final Database database;
    private final Connection connection;
    private final Statement statement;
    private final NodeProcess node;
    private final List<JavaProcess> applications = new ArrayList<>();

    private SeataShop(Path directory, Database database, NodeProcess node) throws SQLException {
        this.directory = directory;
        this.database = database;
        this.node = node;
        this.connection = DriverManager.getConnection(database.url());
        this.statement = connection.createStatement();
    }

    /// @param database closed with the shop
    static SeataShop open(Path directory, Database database) throws SQLException {
        SeataShop shop =
                new SeataShop(directory, database, NodeProcess.start(directory.resolve("node")));
        shop.createTables();
        return shop;
    }

    private void createTables() throws SQLException {
        statement.execute("create table stock (id int primary key, amount int not null)");
        statement.execute("create table sold (id int primary key, item int not null)");
        statement.execute(
                "create table points (xid varchar(128) primary key, number int not null, confirmed int not null, cancelled int not null)");
        statement.execute(database.undoLog());
        for (int item = 0; item < ITEMS; item++) {
            statement.execute("insert into stock values (%d, %d)".formatted(item, STOCK));
        }
    }

    NodeProcess node() {
        return node;
    }

    /// Starts an application that takes orders. All applications of this shop register with the
    /// node under the same name.
    ///
    /// @param mode the data source mode, `AT` or `XA`
    /// @param first the number of its first order
    JavaProcess startApplication(String mode, int first, int count) {
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("256m"));
        flags.add("--add-opens=java.base/java.lang=ALL-UNNAMED");
        JavaProcess application =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "orders",
                                JavaProcess.sameJava(),
                                flags,
                                JavaProcess.classpathOf(ExamplePaths.seata()),
                                "io.mainstay.example.seata.SeataOrders",
                                List.of(
                                        "--seata.data-source-proxy-mode=" + mode,
                                        "--first=" + first,
                                        "--orders=" + count,
                                        "--threads=4",
                                        "--spring.datasource.url=" + database.url(),
                                        "--seata.application-id=shop",
                                        "--seata.tx-service-group=shop_group",
                                        "--seata.service.vgroup-mapping.shop_group=default",
                                        "--seata.service.grouplist.default=127.0.0.1:"
                                                + node.seataPort(),
                                        "--seata.registry.type=file",
                                        "--seata.config.type=file"),
                                directory.resolve("orders-%d.log".formatted(first))));
        applications.add(application);
        return application;
    }

    static void awaitOrders(JavaProcess application, int count) {
        await("orders", application, () -> acceptedOrders(application).size() >= count);
    }

    static void awaitLastOrder(JavaProcess application) {
        await("the last order", application, () -> application.log().contains("that was all"));
    }

    private static void await(
            String what, JavaProcess application, Conditions.Condition condition) {
        Conditions.await(
                what,
                TIMEOUT,
                () -> {
                    assertThat(application.isAlive()).as(application.log()).isTrue();
                    return condition.isMet();
                });
    }

    private static Set<Integer> acceptedOrders(JavaProcess application) {
        Set<Integer> orders = new TreeSet<>();
        TAKEN.matcher(application.log())
                .results()
                .forEach(order -> orders.add(Integer.parseInt(order.group(1))));
        return orders;
    }

    /// Waits until the application has taken its orders and all transactions have ended.
    void awaitTransactions(JavaProcess application) {
        awaitLastOrder(application);
        String open = node.httpUrl() + "/api/v1/transactions?state=open";
        await(
                "the end of all transactions",
                application,
                () -> TestHttp.get(open).body().equals("{\"items\":[]}"));
    }

    /// Like [#awaitTransactions]. Then checks that stock and points changed for exactly the orders
    /// that were sold.
    void awaitAndVerify(JavaProcess application, int atLeast) throws SQLException {
        awaitTransactions(application);
        assertThat(acceptedOrders(application))
                .as(application.log())
                .hasSizeGreaterThanOrEqualTo(atLeast);
        assertThat(application.log()).containsPattern("order \\d+ refused");

        Set<Integer> sold = numbers("select id from sold");
        for (JavaProcess each : applications) {
            assertThat(sold).containsAll(acceptedOrders(each));
        }
        assertThat(sold).noneMatch(order -> order % 4 == 0);
        assertThat(numbers("select sum(amount) from stock"))
                .containsExactly(ITEMS * STOCK - sold.size());
        assertThat(numbers("select number from points where confirmed > 0")).isEqualTo(sold);
        assertThat(numbers("select number from points where (confirmed > 0) = (cancelled > 0)"))
                .isEmpty();
    }

    private Set<Integer> numbers(String sql) throws SQLException {
        Set<Integer> numbers = new TreeSet<>();
        try (ResultSet rows = statement.executeQuery(sql)) {
            while (rows.next()) {
                numbers.add(rows.getInt(1));
            }
        }
        return numbers;
    }

    @Override
    public void close() throws SQLException {
        applications.forEach(JavaProcess::kill);
        node.close();
        connection.close();
        database.close();
    }

    /// A database server dedicated to the shop.
    interface Database extends AutoCloseable {

        String url();

        /// Returns the SQL that creates the undo log table of Seata's client.
        String undoLog();

        @Override
        void close();
    }
}
