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

/// Runs the system's MariaDB with its own directory and port, and without access control.
final class MariaDbProcess implements SeataShop.Database {

    private final Process server;
    private final int port;

    private MariaDbProcess(Process server, int port) {
        this.server = server;
        this.port = port;
    }

    /// Starts the server. If MariaDB is not installed, skips the test, except in CI.
    static MariaDbProcess start(Path directory) throws IOException {
        String program = TestTools.require("mariadbd");
        Files.createDirectories(directory.resolve("data"));
        for (Path each : List.of(directory.getParent(), directory, directory.resolve("data"))) {
            Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxrwxrwx"));
        }
        int port = ReservedPorts.reserve();
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root")) {
            // MariaDB does not run as root.
            command.addAll(
                    List.of(
                            TestTools.require("setpriv"),
                            "--reuid",
                            "nobody",
                            "--regid",
                            "nogroup",
                            "--clear-groups"));
        }
        command.addAll(
                List.of(
                        program,
                        "--no-defaults",
                        "--datadir=" + directory.resolve("data"),
                        "--port=" + port,
                        "--bind-address=127.0.0.1",
                        "--socket=" + directory.resolve("s"),
                        "--pid-file=" + directory.resolve("pid"),
                        "--skip-grant-tables"));
        Process server =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        Conditions.await(
                "MariaDB to listen",
                Duration.ofMinutes(1),
                () -> {
                    try (Socket probe = new Socket("127.0.0.1", port)) {
                        return probe.isConnected();
                    }
                });
        return new MariaDbProcess(server, port);
    }

    @Override
    public String undoLog() {
        return """
        create table undo_log (
          branch_id bigint not null, xid varchar(128) not null, context varchar(128) not null,
          rollback_info longblob not null, log_status int not null,
          log_created datetime(6) not null, log_modified datetime(6) not null,
          unique key ux_undo_log (xid, branch_id), key ix_log_created (log_created))
        """;
    }

    @Override
    public String url() {
        return "jdbc:mariadb://127.0.0.1:%d/shop?user=root&createDatabaseIfNotExist=true"
                .formatted(port);
    }

    @Override
    public void close() {
        server.destroyForcibly();
    }
}
