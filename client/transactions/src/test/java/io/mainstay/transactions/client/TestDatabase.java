package io.mainstay.transactions.client;

import io.mainstay.testkit.tools.TestTools;

import org.h2.jdbcx.JdbcDataSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import javax.sql.DataSource;

/// A private database for one test: in-process H2, or a locally installed server with its own
/// directory and port.
final class TestDatabase implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    /// The database servers refuse to run as root.
    private static final String USER = "nobody";

    enum Kind {
        H2,
        POSTGRESQL,
        MARIADB
    }

    private final DataSource source;
    private final Process server;

    private TestDatabase(DataSource source, Process server) {
        this.source = source;
        this.server = server;
    }

    DataSource source() {
        return source;
    }

    /// Skips the test if the server is not installed, except in CI.
    static TestDatabase start(Kind kind, Path directory) throws Exception {
        return switch (kind) {
            case H2 -> h2(directory.getFileName().toString());
            case POSTGRESQL -> postgresql(directory);
            case MARIADB -> mariadb(directory);
        };
    }

    private static TestDatabase h2(String name) {
        JdbcDataSource source = new JdbcDataSource();
        source.setURL("jdbc:h2:mem:" + name + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=20000");
        return new TestDatabase(source, null);
    }

    private static TestDatabase postgresql(Path directory) throws Exception {
        String initdb = TestTools.require("initdb");
        String postgres = TestTools.require("postgres");
        String data = open(directory).resolve("data").toString();
        run(directory, initdb, "-D", data, "-U", "test", "-A", "trust", "-E", "UTF8", "--no-sync");
        int port = freePort();
        Process server =
                launch(
                        directory,
                        postgres,
                        "-D",
                        data,
                        "-p",
                        "" + port,
                        "-h",
                        "127.0.0.1",
                        "-k",
                        directory.toString(),
                        "-F");
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setServerNames(new String[] {"127.0.0.1"});
        source.setPortNumbers(new int[] {port});
        source.setDatabaseName("postgres");
        source.setUser("test");
        return awaitReady(source, server, directory);
    }

    private static TestDatabase mariadb(Path directory) throws Exception {
        String mariadbd = TestTools.require("mariadbd");
        Path data = open(directory).resolve("data");
        // No system tables are needed, because access control is disabled.
        run(directory, "mkdir", data.toString());
        int port = freePort();
        Process server =
                launch(
                        directory,
                        mariadbd,
                        "--no-defaults",
                        "--datadir=" + data,
                        "--port=" + port,
                        "--bind-address=127.0.0.1",
                        "--socket=" + directory.resolve("s"),
                        "--pid-file=" + directory.resolve("pid"),
                        "--skip-grant-tables",
                        "--innodb-flush-log-at-trx-commit=0");
        MariaDbDataSource source =
                new MariaDbDataSource(
                        "jdbc:mariadb://127.0.0.1:"
                                + port
                                + "/test?user=root&createDatabaseIfNotExist=true");
        return awaitReady(source, server, directory);
    }

    private static Path open(Path directory) throws IOException {
        return Files.setPosixFilePermissions(
                directory, PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    private static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return probe.getLocalPort();
        }
    }

    private static Process launch(Path directory, String... command) throws IOException {
        List<String> all = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            all.addAll(
                    List.of(
                            TestTools.require("setpriv"),
                            "--reuid",
                            USER,
                            "--regid",
                            "nogroup",
                            "--clear-groups"));
        }
        all.addAll(List.of(command));
        return new ProcessBuilder(all)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
                .start();
    }

    private static void run(Path directory, String... command) throws Exception {
        Process process = launch(directory, command);
        if (!process.waitFor(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                || process.exitValue() != 0) {
            throw new IllegalStateException(Files.readString(directory.resolve("log")));
        }
    }

    private static TestDatabase awaitReady(DataSource source, Process server, Path directory)
            throws Exception {
        long end = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            try (Connection connection = source.getConnection()) {
                return new TestDatabase(source, server);
            } catch (SQLException notYet) {
                if (!server.isAlive() || System.nanoTime() > end) {
                    server.destroyForcibly();
                    throw new IllegalStateException(
                            Files.readString(directory.resolve("log")), notYet);
                }
                server.waitFor(50, TimeUnit.MILLISECONDS);
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        if (server != null) {
            server.destroyForcibly().waitFor();
        }
    }
}
