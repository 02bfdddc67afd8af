package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.HeldLock;
import io.mainstay.client.lock.IdGenerator;
import io.mainstay.client.lock.LockClient;
import io.mainstay.it.InProcessCli;
import io.mainstay.it.transactions.FakeBranchService;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.transactions.client.TransactionClient;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/// The client libraries and `mainstay lock` keep working while each node in turn is killed.
@LongTest
class ClientFailoverTest {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// The command that holds a lock in each round.
    private static final List<String> RECIPES = List.of("lock", "elect", "semaphore --of 1");

    @TempDir Path directory;

    @Test
    void callsSucceedRightAfterAKill() throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.threeVoters(directory);
                FakeBranchService service = new FakeBranchService()) {
            for (int round = 0; round < 3; round++) {
                cluster.awaitHealth();
                NodeProcess victim = cluster.nodes().get(round);
                NodeProcess survivor = cluster.nodes().get((round + 1) % 3);
                killAndCall(victim, survivor, service, "round-" + round, RECIPES.get(round));
                victim.restart();
            }
        }
    }

    private static String[] command(String recipe, String name, String... program) {
        String options = " cli-" + name + " --session 30 --";
        return Stream.concat(Stream.of((recipe + options).split(" ")), Stream.of(program))
                .toArray(String[]::new);
    }

    private void killAndCall(
            NodeProcess victim,
            NodeProcess survivor,
            FakeBranchService service,
            String name,
            String recipe)
            throws Exception {
        List<URI> nodes = List.of(URI.create(victim.httpUrl()), URI.create(survivor.httpUrl()));
        Duration session = Duration.ofSeconds(30);
        Path started = directory.resolve(name + ".started");
        Path end = directory.resolve(name + ".end");
        InProcessCli cli = new InProcessCli(Map.of("MAINSTAY_SERVER", survivor.httpUrl()));
        try (var threads = Executors.newCachedThreadPool();
                LockClient old = LockClient.of(nodes, Credentials.NONE, session);
                LockClient fresh = LockClient.of(nodes, Credentials.NONE, session)) {
            HeldLock lock = old.lock(name);
            old.join(name, "member");
            old.cache(name, TIMEOUT).get("key", () -> "old");
            IdGenerator ids = IdGenerator.of(nodes, Credentials.NONE);
            long before = ids.next();
            String hold =
                    "touch \"$0\"; for n in $(seq 600); do [ -e \"$1\" ] && exit 3; sleep 0.2; done";
            var holder =
                    threads.submit(
                            () ->
                                    cli.run(
                                            command(
                                                    recipe,
                                                    name,
                                                    "sh",
                                                    "-c",
                                                    hold,
                                                    started.toString(),
                                                    end.toString())));
            Conditions.await("the program", TIMEOUT, () -> Files.exists(started));
            var waiter =
                    threads.submit(
                            () -> cli.run(command(recipe, name, "test", "-e", end.toString())));
            Conditions.await(
                    "the waiter",
                    TIMEOUT,
                    () ->
                            TestHttp.get(survivor.httpUrl() + "/api/v1/coordination/locks")
                                    .body()
                                    .contains("\"waiting\":[{"));

            victim.kill();
            List<Callable<Object>> calls =
                    List.of(
                            () -> assertThat(fresh.tryLock(name + "-other", TIMEOUT)).isPresent(),
                            () -> assertThat(old.members(name)).containsExactly("member"),
                            () ->
                                    assertThat(IdGenerator.of(nodes, Credentials.NONE).next())
                                            .isNotEqualTo(before),
                            () -> {
                                old.cache(name, TIMEOUT).remove("key");
                                return assertThat(old.cache(name, TIMEOUT).get("key", () -> "new"))
                                        .isEqualTo("new");
                            },
                            () -> {
                                old.addToFilter(name, 100, List.of("key"));
                                return assertThat(old.mightContain(name, "key")).isTrue();
                            },
                            () ->
                                    TransactionClient.to(
                                                    "http://127.0.0.1:%d,http://127.0.0.1:%d"
                                                            .formatted(
                                                                    victim.dtmPort(),
                                                                    survivor.dtmPort()))
                                            .saga(name)
                                            .step(service.url("/take"), "", "{}")
                                            .submit());
            try {
                for (var result : threads.invokeAll(calls)) {
                    result.get();
                }
            } finally {
                Files.createFile(end);
            }
            assertThat(lock.isHeld()).isTrue();
            assertThat(fresh.tryLock(name, Duration.ZERO)).isEmpty();
            assertThat(fresh.count(name, 1)).isEqualTo(1);
            assertThat(ids.next()).isGreaterThan(before);
            assertThat(holder.get().exitCode()).as(holder.get().err()).isEqualTo(3);
            assertThat(waiter.get().exitCode()).as(waiter.get().err()).isZero();
            Conditions.await("the saga's step", TIMEOUT, () -> !service.paths(name).isEmpty());
        }
    }
}
