package io.mainstay.it.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.ExitCode;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.platform.sim.TestScale;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.EtcdServer;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Imports from a real etcd, and manages the result with `mainstay kv`.
class EtcdImportTest {
    private static final String ALL = "{'key':'AA==','range_end':'AA=='}";

    @TempDir Path directory;

    private static String kv(TestNode node, int exitCode, String arguments) {
        CliRunner.Result result =
                new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                        .run(("kv " + arguments).split(" "));
        assertThat(result.exitCode()).as(result.toString()).isEqualTo(exitCode);
        return result.out() + result.err();
    }

    @Test
    void keysKeepTheirRevisionsAndLeases() throws Exception {
        try (EtcdServer etcd = new EtcdServer(directory.resolve("etcd"));
                TestNode node = EmbeddedNode.start(directory, EtcdJsonClient.ENABLED)) {
            EtcdJsonClient source = EtcdJsonClient.at(etcd.url());
            EtcdJsonClient target = EtcdJsonClient.of(node);
            for (int batch = 0; batch < TestScale.of(11, 210, 210); batch++) {
                source.ok(
                        "kv/txn",
                        "{'success':[%s]}",
                        IntStream.range(batch * 100, batch * 100 + 100)
                                .mapToObj("{'request_put':{'key':<n/%d>}}"::formatted)
                                .collect(Collectors.joining(",")));
            }
            source.ok("kv/put", "{'key':'AP8=','value':'/wA='}");
            source.ok("lease/grant", "{'ID':255,'TTL':3600}");
            source.ok("kv/put", "{'key':</db/leader>,'lease':255}");
            source.put("large", "x".repeat(1_500_000));
            long revision = source.put("n/1", "订单");

            kv(node, ExitCode.OK, "import-etcd " + etcd.url());

            assertThat(
                            target.ok("kv/range", ALL)
                                    .get("kvs")
                                    .equals(source.ok("kv/range", ALL).get("kvs")))
                    .as("all keys are equal")
                    .isTrue();
            assertThat(target.put("n/1", "later")).isGreaterThan(revision);
            kv(node, ExitCode.CONFLICT, "import-etcd " + etcd.url());
            kv(node, ExitCode.OK, "import-etcd --merge --prefix n/1 " + etcd.url());
            assertThat(EtcdJsonClient.text(target.get("n/1").get("value"))).isEqualTo("订单");
            assertThat(
                            kv(node, ExitCode.OK, "list --store etcd --prefix n/")
                                    .lines()
                                    .filter(line -> line.startsWith("n/")))
                    .doesNotHaveDuplicates()
                    .hasSize(TestScale.of(1_100, 21_000, 21_000));
            assertVerbs(node, target);
        }
    }

    @Test
    @LongTest
    void guideCopiesTheKeysBack() throws Exception {
        try (EtcdServer etcd = new EtcdServer(directory.resolve("etcd"));
                TestNode node = EmbeddedNode.start(directory, EtcdJsonClient.ENABLED)) {
            EtcdJsonClient source = EtcdJsonClient.of(node);
            EtcdJsonClient target = EtcdJsonClient.at(etcd.url());
            for (int i = 0; i < 2_500; i++) {
                source.put("n/" + i, "订单 " + i);
            }
            source.ok("kv/put", "{'key':'AP8=','value':'/wA='}");
            source.put("large", "x".repeat(1_000_000));
            source.ok("lease/grant", "{'ID':255,'TTL':3600}");
            source.ok("kv/put", "{'key':</db/leader>,'lease':255}");
            String url = "127.0.0.1:" + node.port("etcd");
            assertThat(EtcdPrograms.etcdctl(url, "lease list")).contains("00000000000000ff");
            EtcdPrograms.etcdctl(url, "lease revoke ff");

            Process mirror =
                    new ProcessBuilder(
                                    TestTools.require("etcdctl"),
                                    "--endpoints=" + url,
                                    "make-mirror",
                                    etcd.url())
                            .redirectErrorStream(true)
                            .redirectOutput(directory.resolve("mirror.log").toFile())
                            .start();
            try {
                Conditions.await(
                        "all keys",
                        Duration.ofMinutes(2),
                        () -> target.ok("kv/range", ALL).path("count").asInt(0) == 2_502);
            } finally {
                mirror.destroyForcibly();
            }
            for (String field : List.of("key", "value")) {
                assertThat(target.ok("kv/range", ALL).findValues(field))
                        .isEqualTo(source.ok("kv/range", ALL).findValues(field));
            }
        }
    }

    @Test
    void rejectedCommonNameIsAnAuthenticationError() throws Exception {
        HttpServer gateway =
                HttpServer.create(
                        new InetSocketAddress("127.0.0.1", 0),
                        0,
                        "/",
                        HttpHandlers.of(
                                400,
                                new Headers(),
                                "CommonName of client sending a request against gateway"));
        gateway.start();
        try (TestNode node = EmbeddedNode.start(directory)) {
            kv(node, ExitCode.AUTH, "import-etcd 127.0.0.1:" + gateway.getAddress().getPort());
        } finally {
            gateway.stop(0);
        }
    }

    private static void assertVerbs(TestNode node, EtcdJsonClient target) throws Exception {
        assertThat(kv(node, ExitCode.OK, "show --store etcd \\x00\\xff"))
                .contains("/wA=", "base64");
        kv(node, ExitCode.NOT_FOUND, "show --store consul /db/leader");
        kv(node, ExitCode.CONFLICT, "create --store etcd /db/leader b");
        kv(node, ExitCode.NOT_FOUND, "update --store etcd /db/other b");
        kv(node, ExitCode.OK, "update --store etcd /db/leader b");
        assertThat(kv(node, ExitCode.OK, "lease show --store etcd 00000000000000ff"))
                .contains("/db/leader");
        kv(node, ExitCode.OK, "lease delete --store etcd ff --yes");
        assertThat(target.get("/db/leader").isMissingNode()).isTrue();
        kv(node, ExitCode.OK, "delete --store etcd large");
        kv(node, ExitCode.NOT_FOUND, "delete --store etcd large");
    }

    @Test
    @LongTest
    void sourceWithUsersNeedsALogin() throws Exception {
        try (EtcdServer etcd = new EtcdServer(directory.resolve("etcd"));
                TestNode node = EmbeddedNode.start(directory)) {
            for (String command : List.of("put a b", "user add root:secret", "auth enable")) {
                EtcdPrograms.etcdctl(etcd.url(), command);
            }

            kv(node, ExitCode.AUTH, "import-etcd " + etcd.url());
            new CliRunner(directory)
                    .run(
                            Map.of("ETCD_PASSWORD", "secret"),
                            "kv",
                            "import-etcd",
                            etcd.url(),
                            "--etcd-user=root",
                            "--server=" + node.httpUrl());

            kv(node, ExitCode.OK, "show --store etcd a");
        }
    }
}
