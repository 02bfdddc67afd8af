package io.mainstay.it.transactions;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.Work;

import org.h2.jdbcx.JdbcConnectionPool;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A service that takes part in transfers, with accounts in its own database. It runs in its own
/// JVM and may be killed at any time.
///
/// Each account change leaves a row that names the transfer, so that a test can verify the outcome
/// from the database alone.
final class BankService {

    private static final int ACCOUNTS = 10;
    private static final Pattern ORDER = Pattern.compile("\"(account|amount)\"\\s*:\\s*(-?\\d+)");

    private final JdbcConnectionPool database;

    private BankService(String file) throws SQLException {
        database = open(file);
        Barrier.createTable(database);
        try (Connection connection = database.getConnection();
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "create table if not exists account (id int primary key, balance int)");
            statement.execute(
                    "create table if not exists change (gid varchar, branch varchar, account int, amount int)");
            for (int id = 0; id < ACCOUNTS; id++) {
                statement.execute(
                        "merge into account key (id) select %d, coalesce((select balance from account where id = %d), 1000)"
                                .formatted(id, id));
            }
        }
    }

    /// Opens the database so that each commit is written before it returns. By default H2 delays
    /// writes by half a second.
    static JdbcConnectionPool open(String file) {
        return JdbcConnectionPool.create(
                "jdbc:h2:file:" + file + ";WRITE_DELAY=0;LOCK_TIMEOUT=5000", "sa", "");
    }

    /// @param args port and database file
    public static void main(String[] args) throws Exception {
        BankService bank = new BankService(args[1]);
        HttpServer server =
                HttpServer.create(
                        new InetSocketAddress(
                                InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])),
                        0);
        server.createContext("/", bank::handle);
        server.setExecutor(Executors.newFixedThreadPool(8));
        server.start();
    }

    private record Order(int account, int amount) {

        static Order read(String json) {
            int account = 0;
            int amount = 0;
            Matcher fields = ORDER.matcher(json);
            while (fields.find()) {
                int value = Integer.parseInt(fields.group(2));
                if (fields.group(1).equals("account")) {
                    account = value;
                } else {
                    amount = value;
                }
            }
            return new Order(account, amount);
        }
    }

    private void handle(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        int status;
        try {
            status = serve(exchange, Order.read(body));
        } catch (SQLException | RuntimeException failed) {
            failed.printStackTrace();
            status = 500;
        }
        byte[] response =
                (status == 409 ? "FAILURE" : status == 200 ? "SUCCESS" : "ERROR")
                        .getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, response.length);
        exchange.getResponseBody().write(response);
        exchange.close();
    }

    private int serve(HttpExchange exchange, Order order) throws SQLException {
        String path = exchange.getRequestURI().getPath();
        if (path.equals("/ready")) {
            return 200;
        }
        boolean begins = path.equals("/move") || path.equals("/reserve");
        if (begins && order.account() < 0) {
            return 409;
        }
        Barrier barrier = Barrier.of(exchange.getRequestURI().getRawQuery());
        int amount = order.amount();
        int change =
                switch (path) {
                    case "/move" -> amount;
                    case "/move-back" -> -amount;
                    // A debit is reserved in the try phase. A credit is applied only on confirm.
                    case "/reserve" -> Math.min(amount, 0);
                    case "/confirm" -> Math.max(amount, 0);
                    case "/cancel" -> -Math.min(amount, 0);
                    default -> throw new IllegalArgumentException(path);
                };
        barrier.run(database, booked(barrier.call(), order.account(), change));
        return 200;
    }

    private static Work booked(Barrier.Call call, int account, int change) {
        return connection -> {
            try (PreparedStatement update =
                            connection.prepareStatement(
                                    "update account set balance = balance + ? where id = ?");
                    PreparedStatement insert =
                            connection.prepareStatement("insert into change values (?, ?, ?, ?)")) {
                update.setInt(1, change);
                update.setInt(2, account);
                update.executeUpdate();
                insert.setString(1, call.gid());
                insert.setString(2, call.branch());
                insert.setInt(3, account);
                insert.setInt(4, change);
                insert.executeUpdate();
            }
        };
    }
}
