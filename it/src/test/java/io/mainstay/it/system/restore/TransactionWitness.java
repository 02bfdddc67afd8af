package io.mainstay.it.system.restore;

import static io.mainstay.it.system.restore.RestoreWitness.TIMEOUT;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.InProcessCli;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A service whose transactions succeed after the backup, and whose one-time job runs then. It requires
/// that none is undone, and that the job does not run again.
final class TransactionWitness implements RestoreWitness.Clients {
    /// Leaves time for the restarts between the backup and the decisions.
    private static final int TIMEOUT_SECONDS = 90;

    /// Enough to be in each part of a restore.
    private static final List<String> TCCS =
            IntStream.range(0, 16).mapToObj(i -> "tcc-" + i).toList();

    private static final List<String> ALL =
            Stream.concat(TCCS.stream(), Stream.of("saga")).toList();

    private final Set<String> calls = ConcurrentHashMap.newKeySet();
    private final HttpServer service;
    private final String url;
    private volatile boolean canShip;

    TransactionWitness() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext(
                "/",
                exchange -> {
                    String path = exchange.getRequestURI().getPath();
                    calls.add(path);
                    exchange.sendResponseHeaders(path.equals("/ship") && !canShip ? 425 : 200, -1);
                    exchange.close();
                });
        service.start();
        url = "http://127.0.0.1:" + service.getAddress().getPort();
    }

    private void dtm(TestNode node, String call, String fields) throws Exception {
        TestHttp.Response response =
                TestHttp.call(
                        "POST",
                        "http://%s:%d/api/dtmsvr/%s"
                                .formatted(node.address(), node.dtmPort(), call),
                        "{" + fields.replace("URL", url).replace('\'', '"') + "}");
        assertThat(response.status()).as(response.body()).isEqualTo(200);
    }

    private static String tcc(String gid) {
        return "'gid':'%s','trans_type':'tcc'".formatted(gid);
    }

    private static CliRunner.Result cli(TestNode node, String command) {
        return new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl())).run(command.split(" "));
    }

    private static String succeed(TestNode node, String command) {
        CliRunner.Result result = cli(node, command);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    private static List<String> gids(TestNode node, String filter) {
        return CliJson.list(
                        CliJson.parse(succeed(node, "transaction list -o json " + filter)), "items")
                .stream()
                .map(each -> String.valueOf(CliJson.member(each, "gid")))
                .toList();
    }

    private static void awaitSuccess(TestNode node) {
        Conditions.await(
                "all transactions",
                TIMEOUT,
                () -> gids(node, "--status succeeded").containsAll(ALL));
    }

    @Override
    public void beforeBackup(TestNode node) throws Exception {
        String timeout = ",'retry_interval':1,'timeout_to_fail':" + TIMEOUT_SECONDS;
        for (String gid : TCCS) {
            dtm(node, "prepare", tcc(gid) + timeout);
            dtm(
                    node,
                    "registerBranch",
                    tcc(gid)
                            + ",'branch_id':'01','data':'{}','confirm':'URL/confirm','cancel':'URL/undo'");
        }
        dtm(
                node,
                "submit",
                "'gid':'saga','trans_type':'saga','payloads':['{}'],'steps':[{'action':'URL/ship','compensate':'URL/undo'}]"
                        + timeout);
        Instant deadline = Instant.now().plusSeconds(TIMEOUT_SECONDS);
        succeed(node, "job create payout %s %s/payout".formatted(deadline, url));
    }

    @Override
    public void afterBackup(TestNode node) throws Exception {
        canShip = true;
        for (String gid : TCCS) {
            dtm(node, "submit", tcc(gid));
        }
        awaitSuccess(node);
        // The timeouts in the backup have then expired too.
        Conditions.await("the job", TIMEOUT, () -> calls.contains("/payout"));
        calls.clear();
    }

    @Override
    public void afterRestore(TestNode node) throws Exception {
        assertThat(gids(node, "--parked")).containsExactlyInAnyOrderElementsOf(ALL);
        Conditions.await(
                "the problems",
                TIMEOUT,
                () -> {
                    String status = cli(node, "status").out();
                    return status.contains("undecided in the restored data")
                            && status.contains("payout");
                });
        assertThat(calls).isEmpty();

        dtm(node, "submit", tcc(TCCS.getFirst()));
        assertThat(cli(node, "transaction resolve compensate tcc-0 --reason late").exitCode())
                .isEqualTo(6);
        assertThat(succeed(node, "transaction resolve commit --all --reason paid --yes"))
                .contains(ALL.size() - 1 + " transactions resolved");
        assertThat(succeed(node, "job resolve skip --all --yes")).contains("1 job resolved");
        awaitSuccess(node);
        assertThat(calls).containsExactlyInAnyOrder("/confirm", "/ship");
        calls.clear();
    }

    @Override
    public void close() {
        service.stop(0);
    }
}
