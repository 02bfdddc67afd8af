package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.JoinSettings;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// A cluster of any size that grows by joins. Node `n1` has the raft id 1, and so on.
public final class TestCluster<N extends TestNode> implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final Path home;
    private final BiFunction<Path, String[], N> starter;
    private final List<String> settings;
    private final List<N> nodes = new CopyOnWriteArrayList<>();
    private final List<String> peerAddresses = new ArrayList<>();
    private final Set<N> closed = ConcurrentHashMap.newKeySet();

    /// @param starter starts a node in a directory, with `key=value` settings
    TestCluster(Path home, int size, BiFunction<Path, String[], N> starter, String... settings)
            throws Exception {
        this.home = home;
        this.starter = starter;
        this.settings = List.of(settings);
        try {
            growTo(size);
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    /// Starts nodes in the test's JVM. Does not [wait][#awaitBalanced] for replicas to move.
    public static TestCluster<EmbeddedNode> embedded(Path home, int size, String... settings)
            throws Exception {
        return new TestCluster<>(home, size, EmbeddedNode::start, settings);
    }

    /// Like [#embedded], with processes that a test can kill and restart.
    public static TestCluster<NodeProcess> processes(Path home, int size, String... settings)
            throws Exception {
        return new TestCluster<>(home, size, NodeProcess::start, settings);
    }

    /// Like [#processes], with additional JVM flags, which are read at each join.
    public static TestCluster<NodeProcess> processes(
            Path home, int size, Supplier<List<String>> flags, String... settings)
            throws Exception {
        return new TestCluster<>(
                home,
                size,
                (directory, all) ->
                        NodeProcess.start(JavaProcess.sameJava(), flags.get(), directory, all),
                settings);
    }

    public void growTo(int size) throws IOException, InterruptedException {
        while (nodes.size() < size) {
            join();
        }
    }

    /// Starts one more node. With `cluster.replicas=false` it never hosts a data group.
    public N join(String... more) throws IOException, InterruptedException {
        String name = "n" + (nodes.size() + 1);
        String address = "127.0.0.1:" + ReservedPorts.reserve();
        List<String> all = new ArrayList<>(settings);
        all.addAll(List.of(more));
        all.addAll(List.of("node.id=" + name, "cluster.address=" + address));
        if (!nodes.isEmpty()) {
            N inviter = running().getFirst();
            all.addAll(
                    List.of(
                            JoinSettings.request(
                                    inviter, peerAddresses.get(nodes.indexOf(inviter)))));
        }
        nodes.add(starter.apply(home.resolve(name), all.toArray(String[]::new)));
        peerAddresses.add(address);
        return nodes.getLast();
    }

    /// Returns all nodes that were ever started.
    public List<N> nodes() {
        return List.copyOf(nodes);
    }

    /// @param id the raft id, from 1
    public N node(int id) {
        return nodes.get(id - 1);
    }

    public List<N> running() {
        return nodes.stream()
                .filter(
                        node ->
                                node instanceof NodeProcess own
                                        ? own.process().isAlive()
                                        : !closed.contains(node))
                .toList();
    }

    /// Kills a process, or closes an embedded node.
    public void stop(int id) {
        N node = node(id);
        if (node instanceof NodeProcess process) {
            process.kill();
        } else if (closed.add(node)) {
            node.close();
        }
    }

    /// Calls the cluster API of the first running node.
    ///
    /// @param path the part after `/api/v1/cluster`
    public TestHttp.Response call(String method, String path, String body)
            throws IOException, InterruptedException {
        return TestHttp.call(method, apiUrl() + path, body);
    }

    /// Runs `mainstay cluster` against the first running node.
    CliRunner.Result tryCli(String arguments) {
        return new InProcessCli(Map.of("MAINSTAY_SERVER", running().getFirst().httpUrl()))
                .run(("cluster " + arguments).split(" "));
    }

    /// Like [#tryCli], for a command that must succeed. Returns its output.
    public String cli(String arguments) {
        CliRunner.Result result = tryCli(arguments);
        assertThat(result.exitCode()).as(result.toString()).isZero();
        return result.out();
    }

    /// Like [#cli], for a move to a named node. Repeats it only while that node misses the timeout of
    /// its status request, as a live node can on a busy machine.
    void cliOnceTargetResponds(String arguments) {
        CliRunner.Result result =
                Conditions.awaitValue(
                        "a response of the target",
                        TIMEOUT,
                        () -> {
                            CliRunner.Result attempt = tryCli(arguments);
                            return attempt.err().matches("(?s).*target \\S+ did not respond.*")
                                    ? null
                                    : attempt;
                        });
        assertThat(result.exitCode()).as(result.toString()).isZero();
    }

    /// Returns a numeric field of each node in a [status][#status], in the order of their ids.
    static List<Long> perNode(Object status, String field) {
        return CliJson.list(status, "nodes").stream().map(node -> number(node, field)).toList();
    }

    private String apiUrl() {
        return running().getFirst().httpUrl() + "/api/v1/cluster";
    }

    /// Returns the response of `GET /api/v1/cluster`, for [CliJson].
    public Object status() throws IOException, InterruptedException {
        return CliJson.parse(TestHttp.get(apiUrl()).body());
    }

    /// Returns the raft id of a group's leader, or -1.
    ///
    /// @param group `meta`, or the number of a data group
    public int leader(String group) throws IOException, InterruptedException {
        return (int) number(group(status(), group), "leader");
    }

    /// Returns the raft ids of a group's voters.
    public List<Integer> voters(String group) throws IOException, InterruptedException {
        return ids(group(status(), group), "voters");
    }

    static Object group(Object status, String name) {
        return CliJson.list(status, "groups").stream()
                .filter(group -> name.equals(CliJson.member(group, "name")))
                .findFirst()
                .orElseThrow();
    }

    static long number(Object json, String name) {
        return ((Number) CliJson.member(json, name)).longValue();
    }

    static List<Integer> ids(Object json, String name) {
        return CliJson.list(json, name).stream().map(id -> ((Number) id).intValue()).toList();
    }

    /// Waits until all members are up and in sync, and no replica or leader is left to move.
    public Object awaitBalanced() {
        return awaitStatus(
                "a balanced cluster",
                status ->
                        "HEALTHY".equals(CliJson.member(status, "state"))
                                && CliJson.list(status, "nodes").size() == running().size()
                                && !Boolean.FALSE.equals(CliJson.member(status, "balanced")));
    }

    /// Returns the first [status][#status] that meets the condition.
    public Object awaitStatus(String description, Predicate<Object> condition) {
        AtomicReference<Object> last = new AtomicReference<>();
        try {
            Conditions.await(
                    description,
                    TIMEOUT,
                    () -> {
                        last.set(status());
                        return condition.test(last.get());
                    });
            return last.get();
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + "; last status: " + CliJson.write(last.get()), e);
        }
    }

    /// Stops all nodes at once, since each embedded one waits for successors of its leaders.
    @Override
    public void close() {
        try (var threads = Executors.newCachedThreadPool()) {
            for (int id = 1; id <= nodes.size(); id++) {
                int each = id;
                threads.execute(() -> stop(each));
            }
        }
    }
}
