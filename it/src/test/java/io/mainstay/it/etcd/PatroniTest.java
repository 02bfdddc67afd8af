package io.mainstay.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Patroni fails a real PostgreSQL over, with its leader key in a node.
@LongTest
class PatroniTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String CONFIGURATION =
            """
            scope: shop
            name: %1$s
            etcd3: {host: '127.0.0.1:%2$d'}
            restapi: {listen: '127.0.0.1:%3$d'}
            watchdog: {mode: 'off'}
            bootstrap:
              dcs: {ttl: 20, loop_wait: 1, retry_timeout: 9}
              initdb: [no-sync, {auth: trust}]
            postgresql:
              listen: 127.0.0.1:%4$d
              bin_dir: %5$s
              data_dir: %6$s/%1$s
              pgpass: %6$s/%1$s.pgpass
              basebackup: {checkpoint: fast}
              parameters: {unix_socket_directories: '%6$s', shared_buffers: 8MB, fsync: 'off'}
              authentication:
                superuser: {username: postgres}
                replication: {username: replicator, password: secret}
            """;

    @TempDir Path directory;
    private Path programs;
    private String psql;

    @Test
    void replicaIsPromotedWhenThePrimarysLeaseExpires() throws Exception {
        TestTools.requireAll("patroni", "python:etcd", "postgres");
        programs = Path.of(TestTools.require("initdb")).getParent();
        psql = TestTools.require("psql");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxrwxrwx"));
        try (var node = EmbeddedNode.start(directory.resolve("node"), EtcdJsonClient.ENABLED);
                var first = new PatroniMember("first", node)) {
            first.await("create table orders as select 'paid' as state", "SELECT 1");
            try (var second = new PatroniMember("second", node)) {
                second.await("select state, pg_is_in_recovery() from orders", "paid|t");
                assertThat(leader(node)).isEqualTo("first");
                first.close();
                second.await("update orders set state = 'sent'", "UPDATE 1");
                assertThat(leader(node)).isEqualTo("second");
                assertThat(second.log()).doesNotContain("watchprefix failed");
            }
        }
    }

    private static String leader(TestNode node) throws Exception {
        return EtcdJsonClient.text(
                EtcdJsonClient.of(node).get("/service/shop/leader").path("value"));
    }

    private final class PatroniMember implements AutoCloseable {
        private final String name;
        private final int port = ReservedPorts.reserve();
        private final Process process;

        PatroniMember(String name, TestNode node) throws IOException {
            this.name = name;
            Path file =
                    Files.writeString(
                            directory.resolve(name + ".yml"),
                            CONFIGURATION.formatted(
                                    name,
                                    node.port("etcd"),
                                    ReservedPorts.reserve(),
                                    port,
                                    programs,
                                    directory));
            List<String> command =
                    new ArrayList<>(List.of(TestTools.require("patroni"), file.toString()));
            if (System.getProperty("user.name").equals("root")) {
                command.addAll(
                        0,
                        List.of(
                                TestTools.require("setpriv"),
                                "--reuid=nobody",
                                "--regid=nogroup",
                                "--clear-groups"));
            }
            process =
                    new ProcessBuilder(command)
                            .directory(directory.toFile())
                            .redirectErrorStream(true)
                            .redirectOutput(directory.resolve(name + ".log").toFile())
                            .start();
        }

        String log() throws IOException {
            return Files.readString(directory.resolve(name + ".log"));
        }

        void await(String sql, String output) throws IOException {
            try {
                Conditions.await(
                        sql,
                        TIMEOUT,
                        () ->
                                EtcdPrograms.run(
                                                psql,
                                                "-XAtc",
                                                sql,
                                                "postgresql://postgres@127.0.0.1:" + port)
                                        .equals(output));
            } catch (AssertionError e) {
                throw new AssertionError(log(), e);
            }
        }

        /// Kills Patroni, and stops the PostgreSQL that it has detached.
        @Override
        public void close() throws Exception {
            process.destroyForcibly().waitFor();
            Path pid = directory.resolve(name).resolve("postmaster.pid");
            if (Files.exists(pid)) {
                EtcdPrograms.run(
                        "/bin/sh",
                        "-c",
                        "kill -QUIT " + Long.parseLong(Files.readAllLines(pid).getFirst()));
                Conditions.await("the end of PostgreSQL", TIMEOUT, () -> !Files.exists(pid));
            }
        }
    }
}
