package io.mainstay.it.cluster;

import io.mainstay.cli.CliJson;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.JoinSettings;
import io.mainstay.testkit.NodeProcess;
import io.mainstay.testkit.TestHttp;
import io.mainstay.testkit.network.TestHost;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A cluster of three node processes, formed as an operator would: one node starts and two others
/// join it.
public final class ThreeNodeCluster implements AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Pattern VOTERS = Pattern.compile("\"voters\"\\s*:\\s*\\[([^\\]]*)\\]");

    private static final Pattern HEALTHY = Pattern.compile("\"state\"\\s*:\\s*\"HEALTHY\"");

    /// Matches the name of a queue's leader node.
    private static final Pattern LEADER = Pattern.compile("\"leader\"\\s*:\\s*\"(\\w+)\"");

    public static final List<String> NAMES = List.of("one", "two", "three");

    private final List<NodeProcess> nodes = new ArrayList<>();
    private final String classpath;
    private final Path home;
    private final String[] settings;

    /// The peer address at which other nodes join.
    private final String address;

    /// Starts the cluster and returns when every node is a voter in every replicated raft group.
    ///
    /// @param settings `key=value` settings for every node
    public ThreeNodeCluster(Path home, String... settings) throws Exception {
        this(home, List.of(TestHost.local(), TestHost.local(), TestHost.local()), settings);
    }

    /// Starts the cluster with each node on its own host.
    ThreeNodeCluster(Path home, List<TestHost> hosts, String... settings) throws Exception {
        this(JavaProcess.sameClasspath(), home, hosts, settings);
    }

    /// @param classpath the class path of the program that the nodes run
    ThreeNodeCluster(String classpath, Path home, List<TestHost> hosts, String... settings)
            throws Exception {
        this(classpath, home, hosts, _ -> List.of(), settings);
    }

    /// @param ownSettings returns further settings for the node with an index
    public ThreeNodeCluster(
            String classpath,
            Path home,
            List<TestHost> hosts,
            IntFunction<List<String>> ownSettings,
            String... settings)
            throws Exception {
        this.classpath = classpath;
        this.home = home;
        this.settings = settings;
        this.address = hosts.getFirst().peerAddress();
        start(NAMES.getFirst(), hosts.getFirst(), ownSettings.apply(0).toArray(String[]::new));
        for (int i = 1; i < NAMES.size(); i++) {
            join(NAMES.get(i), hosts.get(i), ownSettings.apply(i).toArray(String[]::new));
        }
        awaitVoters();
    }

    /// Starts one more node, in the directory `name`.
    NodeProcess join(String name, String... more) throws IOException, InterruptedException {
        return join(name, TestHost.local(), more);
    }

    private NodeProcess join(String name, TestHost host, String... more)
            throws IOException, InterruptedException {
        return start(name, host, with(more, JoinSettings.request(nodes.getFirst(), address)));
    }

    /// Adds the quick-start flag for a node that runs another build. The current build gets it
    /// automatically.
    private static List<String> withQuickStart(List<String> flags) {
        List<String> all = new ArrayList<>(flags);
        all.add(NodeProcess.C1_ONLY_FLAG);
        return all;
    }

    private NodeProcess start(String name, TestHost host, String... more) {
        String[] all =
                with(
                        with(settings, more),
                        "node.id=" + name,
                        "bind=" + host.address(),
                        "cluster.address=" + host.peerAddress());
        nodes.add(
                classpath.equals(JavaProcess.sameClasspath())
                        ? NodeProcess.start(host.java(), host.flags(), home.resolve(name), all)
                        : NodeProcess.start(
                                host.java(),
                                withQuickStart(host.flags()),
                                classpath,
                                home.resolve(name),
                                all));
        return nodes.getLast();
    }

    private static String[] with(String[] settings, String... more) {
        String[] all = Arrays.copyOf(settings, settings.length + more.length);
        System.arraycopy(more, 0, all, settings.length, more.length);
        return all;
    }

    /// Waits until the named node is no longer a cluster member.
    void awaitRemoved(String name) {
        Conditions.await(
                "the end of " + name,
                TIMEOUT,
                () ->
                        !TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster")
                                .body()
                                .replaceAll("\\s", "")
                                .contains("\"name\":\"" + name + "\""));
    }

    void awaitVoters() {
        Conditions.await("three voters everywhere", TIMEOUT, this::allVote);
    }

    private boolean allVote() throws Exception {
        Matcher groups =
                VOTERS.matcher(TestHttp.get(nodes.getFirst().httpUrl() + "/api/v1/cluster").body());
        int three = 0;
        while (groups.find()) {
            three += groups.group(1).split(",").length == 3 ? 1 : 0;
        }
        // The registry's eight raft groups and the meta group, plus eight data groups.
        return three >= (List.of(settings).contains("cluster.replicas=false") ? 9 : 17);
    }

    /// Returns the node that leads a durable queue.
    NodeProcess leader(String queue) {
        String name =
                Conditions.awaitValue(
                        "who leads " + queue,
                        TIMEOUT,
                        () ->
                                getFromAnyNode("/api/v1/messaging/queues/" + queue)
                                        .map(LEADER::matcher)
                                        .filter(Matcher::find)
                                        .map(found -> found.group(1))
                                        .orElse(null));
        return nodes.get(NAMES.indexOf(name));
    }

    /// Waits until all nodes are up and have caught up.
    public void awaitHealth() {
        AtomicReference<String> status = new AtomicReference<>();
        try {
            Conditions.await(
                    "a cluster of which any node may be lost",
                    TIMEOUT,
                    () -> {
                        status.set(getFromAnyNode("/api/v1/cluster").orElse("no response"));
                        return HEALTHY.matcher(status.get()).find();
                    });
        } catch (AssertionError e) {
            throw new AssertionError(e.getMessage() + "; cluster status: " + status.get(), e);
        }
    }

    /// Waits until no replica is left to move.
    void awaitBalanced() {
        Conditions.await(
                "a balanced cluster",
                TIMEOUT,
                () ->
                        getFromAnyNode("/api/v1/cluster")
                                .filter(
                                        body ->
                                                Boolean.TRUE.equals(
                                                        CliJson.member(
                                                                CliJson.parse(body), "balanced")))
                                .isPresent());
    }

    /// Returns the body from the first node that responds with 200.
    private Optional<String> getFromAnyNode(String path) throws InterruptedException {
        for (NodeProcess node : nodes) {
            try {
                TestHttp.Response response = TestHttp.get(node.httpUrl() + path);
                if (response.status() == 200) {
                    return Optional.of(response.body());
                }
            } catch (IOException away) {
                // Try the next node.
            }
        }
        return Optional.empty();
    }

    public List<NodeProcess> nodes() {
        return nodes;
    }

    /// Returns the comma-separated Eureka URLs of all nodes, starting with node `first`.
    String eurekaUrls(int first) {
        List<String> urls = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            urls.add(nodes.get((first + i) % nodes.size()).eurekaUrl());
        }
        return String.join(",", urls);
    }

    @Override
    public void close() {
        // An orderly stop would hand over each leadership, and the last node has no successor.
        nodes.forEach(NodeProcess::kill);
    }
}
