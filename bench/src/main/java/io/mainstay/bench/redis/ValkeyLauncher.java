package io.mainstay.bench.redis;

import io.mainstay.bench.process.ServerProcess;

import redis.clients.jedis.Jedis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Starts Valkey with an append-only file and without periodic snapshots.
public final class ValkeyLauncher {

    private ValkeyLauncher() {}

    /// Starts a primary, which is first in the result, and waits until its replicas are online.
    ///
    /// @param syncs whether a server syncs each write, instead of once a second
    public static List<ServerProcess> startReplicated(
            String program, Path directory, int count, boolean syncs)
            throws IOException, InterruptedException {
        String fsync = syncs ? "appendfsync always" : "appendfsync everysec";
        ServerProcess primary =
                start(program, directory.resolve("primary"), fsync, "repl-diskless-sync-delay 0");
        List<ServerProcess> servers = new ArrayList<>(List.of(primary));
        for (int i = 1; i < count; i++) {
            servers.add(
                    start(
                            program,
                            directory.resolve("replica-" + i),
                            fsync,
                            "replicaof 127.0.0.1 " + primary.port()));
        }
        try (Jedis client = new Jedis("127.0.0.1", primary.port(), 60_000)) {
            if (client.waitReplicas(count - 1, 30_000) < count - 1) {
                throw new IOException("Valkey's replicas did not connect; see " + primary.log());
            }
        }
        return servers;
    }

    /// @param settings further lines of the configuration file
    static ServerProcess start(String program, Path directory, String... settings)
            throws IOException, InterruptedException {
        int port = ServerProcess.freePort();
        Path config =
                Files.writeString(
                        Files.createDirectories(directory).resolve("valkey.conf"),
                        "bind 127.0.0.1\nport %d\ndir '%s'\nsave ''\nappendonly yes\n%s\n"
                                .formatted(port, directory, String.join("\n", settings)));
        return ServerProcess.start(
                "Valkey",
                List.of(program, config.toString()),
                port,
                directory.resolve("valkey.log"));
    }
}
