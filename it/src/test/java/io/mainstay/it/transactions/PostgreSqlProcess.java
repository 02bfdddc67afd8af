package io.mainstay.it.transactions;

import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.tools.TestTools;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs the system's PostgreSQL with its own directory and port, and without access control.
final class PostgreSqlProcess implements SeataShop.Database {

    private final Process server;
    private final int port;

    private PostgreSqlProcess(Process server, int port) {
        this.server = server;
        this.port = port;
    }

    /// Starts the server. If PostgreSQL is not installed, skips the test, except in CI.
    static PostgreSqlProcess start(Path directory) throws IOException, InterruptedException {
        String initdb = TestTools.require("initdb");
        String postgres = TestTools.require("postgres");
        Files.createDirectories(directory);
        for (Path each : List.of(directory.getParent(), directory)) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        String data = directory.resolve("data").toString();
        int made =
                run(
                                directory,
                                initdb,
                                "-D",
                                data,
                                "-U",
                                "root",
                                "-A",
                                "trust",
                                "-E",
                                "UTF8",
                                "--no-sync")
                        .waitFor();
        if (made != 0) {
            throw new IOException(Files.readString(directory.resolve("log")));
        }
        int port = ReservedPorts.reserve();
        Process server =
                run(
                        directory,
                        postgres,
                        "-D",
                        data,
                        "-p",
                        Integer.toString(port),
                        "-h",
                        "127.0.0.1",
                        "-k",
                        "",
                        "-c",
                        "max_prepared_transactions=100");
        Conditions.await(
                "PostgreSQL to listen",
                Duration.ofMinutes(1),
                () -> {
                    try (Socket probe = new Socket("127.0.0.1", port)) {
                        return probe.isConnected();
                    }
                });
        return new PostgreSqlProcess(server, port);
    }

    /// Runs a command as an unprivileged user if necessary, because PostgreSQL does not run as
    /// root.
    private static Process run(Path directory, String... command) throws IOException {
        List<String> line = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            line.addAll(
                    List.of(
                            TestTools.require("setpriv"),
                            "--reuid",
                            "nobody",
                            "--regid",
                            "nogroup",
                            "--clear-groups"));
        }
        line.addAll(List.of(command));
        return new ProcessBuilder(line)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
                .start();
    }

    @Override
    public String url() {
        return "jdbc:postgresql://127.0.0.1:%d/postgres?user=root".formatted(port);
    }

    @Override
    public String undoLog() {
        return """
        create table undo_log (
          id serial primary key, branch_id bigint not null, xid varchar(128) not null,
          context varchar(128) not null, rollback_info bytea not null, log_status int not null,
          log_created timestamp(0) not null, log_modified timestamp(0) not null,
          unique (xid, branch_id))
        """;
    }

    @Override
    public void close() {
        server.destroyForcibly();
    }
}
