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
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.network.TestHost;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/// A cluster of any size, formed as an operator would: one node starts and the others join it. Node
/// `n1` has the raft id 1, and so on; [#threeVoters] uses [other names][#THREE_NAMES].
public final class TestCluster<N extends TestNode> implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final Pattern VOTERS = Pattern.compile("\"voters\"\\s*:\\s*\\[([^\\]]*)\\]");

    /// The names and directories of the nodes of [#threeVoters].
    public static final List<String> THREE_NAMES = List.of("one", "two", "three");

    private final Path home;
    private final Starter<N> starter;
    private final List<String> settings;
    private final List<N> nodes = new CopyOnWriteArrayList<>();
    private final List<String> names = new CopyOnWriteArrayList<>();
    private final List<String> peerAddresses = new ArrayList<>();
    private final Set<N> closed = ConcurrentHashMap.newKeySet();

    private interface Starter<N> {
        N start(TestHost host, Path directory, String[] settings);
    }

    private TestCluster(Path home, Starter<N> starter, String... settings) {
        this.home = home;
        this.starter = starter;
        this.settings = List.of(settings);
    }

    /// @param starter starts a node in a directory, with `key=value` settings
    TestCluster(Path home, int size, BiFunction<Path, String[], N> starter, String... settings)
            throws Exception {
        this(home, (_, directory, all) -> starter.apply(directory, all), settings);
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

    /// Starts three processes, and returns when each is a voter in every replicated raft group.
    ///
    /// @param settings `key=value` settings for every node
    public static TestCluster<NodeProcess> threeVoters(Path home, String... settings)
            throws Exception {
        return threeVoters(
                home, List.of(TestHost.local(), TestHost.local(), TestHost.local()), settings);
    }

    /// Starts each node on its own host.
    static TestCluster<NodeProcess> threeVoters(Path home, List<TestHost> hosts, String... settings)
            throws Exception {
        return threeVoters(JavaProcess.sameClasspath(), home, hosts, settings);
    }

    /// @param classpath the class path of the program that the nodes run
    static TestCluster<NodeProcess> threeVoters(
            String classpath, Path home, List<TestHost> hosts, String... settings)
            throws Exception {
        return threeVoters(classpath, home, hosts, _ -> List.of(), settings);
    }

    /// @param ownSettings returns further settings for the node with an index
    public static TestCluster<NodeProcess> threeVoters(
            String classpath,
            Path home,
            List<TestHost> hosts,
            IntFunction<List<String>> ownSettings,
            String... settings)
            throws Exception {
        Starter<NodeProcess> starter =
                (host, directory, all) -> startProcess(classpath, host, directory, all);
        TestCluster<NodeProcess> cluster = new TestCluster<>(home, starter, settings);
        try {
            for (int i = 0; i < THREE_NAMES.size(); i++) {
                cluster.start(THREE_NAMES.get(i), hosts.get(i), ownSettings.apply(i));
            }
            cluster.awaitVoters();
            return cluster;
        } catch (Exception | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private static NodeProcess startProcess(
            String classpath, TestHost host, Path directory, String[] settings) {
        String[] all = Arrays.copyOf(settings, settings.length + 1);
        all[settings.length] = "bind=" + host.address();
        if (classpath.equals(JavaProcess.sameClasspath())) {
            return NodeProcess.start(host.java(), host.flags(), directory, all);
        }
        // The current build gets the quick-start flag automatically.
        List<String> flags = new ArrayList<>(host.flags());
        flags.add(NodeProcess.C1_ONLY_FLAG);
        return NodeProcess.start(host.java(), flags, classpath, directory, all);
    }

    public void growTo(int size) throws IOException, InterruptedException {
        while (nodes.size() < size) {
            join();
        }
    }

    /// Starts one more node. With `cluster.replicas=false` it never hosts a data group.
    public N join(String... more) throws IOException, InterruptedException {
        return joinAs("n" + (nodes.size() + 1), more);
    }

    /// Like [#join], with the name of the node and its directory.
    N joinAs(String name, String... more) throws IOException, InterruptedException {
        return start(name, TestHost.local(), List.of(more));
    }

    private N start(String name, TestHost host, List<String> more)
            throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(settings);
        all.addAll(more);
        all.addAll(List.of("node.id=" + name, "cluster.address=" + host.peerAddress()));
        if (!nodes.isEmpty()) {
            N inviter = running().getFirst();
            all.addAll(
                    List.of(
                            JoinSettings.request(
                                    inviter, peerAddresses.get(nodes.indexOf(inviter)))));
        }
        nodes.add(starter.start(host, home.resolve(name), all.toArray(String[]::new)));
        names.add(name);
        peerAddresses.add(host.peerAddress());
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
    /// its status request or any node lags, as a live node can on a busy machine.
    void cliOnceTargetResponds(String arguments) {
        CliRunner.Result result =
                Conditions.awaitValue(
                        "a response of the target",
                        TIMEOUT,
                        () -> {
                            CliRunner.Result attempt = tryCli(arguments);
                            return attempt.err()
                                            .matches(
                                                    "(?s).*(target \\S+ did not respond|are up and in sync).*")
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

    /// Waits until all nodes are up and have caught up. Unlike [#awaitBalanced], it tolerates running
    /// nodes that do not respond.
    public void awaitHealth() {
        awaitStatus(
                "a cluster of which any node may be lost",
                () -> getFromAnyNode("/api/v1/cluster"),
                status -> "HEALTHY".equals(CliJson.member(status, "state")));
    }

    /// Waits until every replicated raft group has three voters.
    void awaitVoters() {
        // The registry's eight raft groups and the meta group, plus eight data groups.
        int groups = settings.contains("cluster.replicas=false") ? 9 : 17;
        Conditions.await(
                "three voters everywhere",
                TIMEOUT,
                () ->
                        VOTERS.matcher(TestHttp.get(apiUrl()).body())
                                        .results()
                                        .filter(voters -> voters.group(1).split(",").length == 3)
                                        .count()
                                >= groups);
    }

    /// Waits until the named node is no longer a member.
    void awaitRemoved(String name) {
        awaitStatus(
                "the end of " + name,
                status ->
                        CliJson.list(status, "nodes").stream()
                                .noneMatch(node -> name.equals(CliJson.member(node, "name"))));
    }

    /// Returns the node that leads a durable queue.
    N queueLeader(String queue) {
        return Conditions.awaitValue(
                "the leader of " + queue,
                TIMEOUT,
                () -> {
                    Object leader =
                            CliJson.member(
                                    getFromAnyNode("/api/v1/messaging/queues/" + queue), "leader");
                    int index = names.lastIndexOf(leader);
                    return index < 0 ? null : nodes.get(index);
                });
    }

    /// Returns the JSON from the first node that responds with 200.
    private Object getFromAnyNode(String path) throws IOException, InterruptedException {
        for (N node : running()) {
            try {
                TestHttp.Response response = TestHttp.get(node.httpUrl() + path);
                if (response.status() == 200) {
                    return CliJson.parse(response.body());
                }
            } catch (IOException unreachable) {
                // Try the next node.
            }
        }
        throw new IOException("No node responded to " + path);
    }

    /// Returns the comma-separated Eureka URLs of all nodes, starting with the one at an index.
    String eurekaUrls(int first) {
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            urls.add(nodes.get((first + i) % nodes.size()).eurekaUrl());
        }
        return String.join(",", urls);
    }

    /// Returns the first [status][#status] that meets the condition.
    public Object awaitStatus(String description, Predicate<Object> condition) {
        return awaitStatus(description, this::status, condition);
    }

    private static Object awaitStatus(
            String description, Callable<Object> source, Predicate<Object> condition) {
        AtomicReference<Object> last = new AtomicReference<>();
        try {
            Conditions.await(
                    description,
                    TIMEOUT,
                    () -> {
                        last.set(source.call());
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
