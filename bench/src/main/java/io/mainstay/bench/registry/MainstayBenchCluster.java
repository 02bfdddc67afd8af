package io.mainstay.bench.registry;

import io.mainstay.bench.process.ServerJvm;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A cluster of Mainstay nodes that join by invitation. Their data directories survive restarts.
public final class MainstayBenchCluster implements AutoCloseable {

    private static final Pattern TOKEN = Pattern.compile("\"token\"\\s*:\\s*\"([^\"]+)\"");
    private static final Pattern ADMIN = Pattern.compile("\"http\"\\s*:\\s*\"([^\"]+)\"");
    private static final long READY_TIMEOUT_SECONDS = 300;

    private final ServerJvm jvm;
    private final String classpath;
    private final Path workDirectory;
    private final List<String> commonSettings;
    private final List<Integer> peerPorts = new ArrayList<>();
    private final List<RegistryTarget> nodes = new ArrayList<>();

    /// Starts the nodes and returns when the cluster tolerates the loss of any one of them.
    public MainstayBenchCluster(
            int size, String java, String classpath, Path workDirectory, String... commonSettings)
            throws IOException, InterruptedException {
        this(size, ServerJvm.withPreTouchedHeap(java), classpath, workDirectory, commonSettings);
    }

    public MainstayBenchCluster(
            int size, ServerJvm jvm, String classpath, Path workDirectory, String... commonSettings)
            throws IOException, InterruptedException {
        this.commonSettings = List.of(commonSettings);
        this.jvm = jvm;
        this.classpath = classpath;
        this.workDirectory = workDirectory;
        for (int i = 0; i < size; i++) {
            peerPorts.add(freePort());
            nodes.add(i == 0 ? start(0) : start(i, joinSettings()));
        }
        awaitFaultTolerant();
    }

    /// Adds a node with settings that a restart does not keep.
    void join(String... settings) throws IOException, InterruptedException {
        peerPorts.add(freePort());
        nodes.add(
                start(
                        nodes.size(),
                        Stream.concat(Stream.of(joinSettings()), Stream.of(settings))
                                .toArray(String[]::new)));
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private Path dataDirectory(int node) {
        return workDirectory.resolve("node-" + (node + 1));
    }

    private RegistryTarget start(int node, String... extraSettings)
            throws IOException, InterruptedException {
        Files.deleteIfExists(dataDirectory(node).resolve("ready.json"));
        List<String> settings = new ArrayList<>(List.of(extraSettings));
        settings.addAll(commonSettings);
        settings.add("peer.port=" + peerPorts.get(node));
        return RegistryTarget.startNode(
                jvm,
                classpath,
                Files.createDirectories(dataDirectory(node)),
                workDirectory.resolve("node-" + (node + 1) + ".log"),
                settings.toArray(String[]::new));
    }

    private String[] joinSettings() throws IOException, InterruptedException {
        String address = "127.0.0.1:" + peerPorts.getFirst();
        String response =
                callAdminApi(
                        "POST", "/api/v1/cluster/invitations", "{\"address\":\"" + address + "\"}");
        Matcher token = TOKEN.matcher(response);
        if (!token.find()) {
            throw new IOException("No token in the invitation response: " + response);
        }
        return new String[] {"cluster.join=" + address, "cluster.token=" + token.group(1)};
    }

    /// Calls the admin API of the first node.
    public String callAdminApi(String method, String path, String body)
            throws IOException, InterruptedException {
        return callAdminApi(0, method, path, body);
    }

    /// Returns the value of a node's metric that has no labels.
    public double metric(int node, String name) throws IOException, InterruptedException {
        return callAdminApi(node, "GET", "/metrics", "")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow(() -> new IOException("No metric " + name));
    }

    private String callAdminApi(int node, String method, String path, String body)
            throws IOException, InterruptedException {
        Matcher admin = ADMIN.matcher(Files.readString(dataDirectory(node).resolve("ready.json")));
        if (!admin.find()) {
            throw new IOException("The node's ready.json has no admin API address");
        }
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(URI.create(admin.group(1) + path))
                                    .header("Content-Type", "application/json")
                                    .method(method, HttpRequest.BodyPublishers.ofString(body))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    /// Returns the values of all numeric fields of that name in an admin API response, in order.
    public List<Long> numbers(String path, String field) throws IOException, InterruptedException {
        List<Long> values =
                Pattern.compile("\"" + field + "\":(\\d+)")
                        .matcher(callAdminApi("GET", path, ""))
                        .results()
                        .map(match -> Long.valueOf(match.group(1)))
                        .toList();
        if (values.isEmpty()) {
            throw new IOException("No field " + field + " in " + path);
        }
        return values;
    }

    public void awaitFaultTolerant() throws IOException, InterruptedException {
        awaitStatus("fault-tolerant", "\"verdict\":\"Any ");
    }

    /// Waits until no replica or leader is left to move.
    public void awaitBalanced() throws IOException, InterruptedException {
        awaitStatus("balanced", "\"balanced\":true");
    }

    /// Returns a number that every election raises.
    long sumOfTerms() throws IOException, InterruptedException {
        long sum = 0;
        for (int node = 0; node < nodes.size(); node++) {
            sum +=
                    Pattern.compile("\"term\":(\\d+)")
                            .matcher(callAdminApi(node, "GET", "/api/v1/overview", ""))
                            .results()
                            .mapToLong(term -> Long.parseLong(term.group(1)))
                            .reduce(Long::sum)
                            .orElseThrow();
        }
        return sum;
    }

    private void awaitStatus(String description, String expected)
            throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_TIMEOUT_SECONDS);
        while (!callAdminApi("GET", "/api/v1/cluster", "").contains(expected)) {
            if (System.nanoTime() > deadline) {
                throw new IOException(
                        "Timed out waiting for the nodes to form a "
                                + description
                                + " cluster; see their logs: "
                                + workDirectory);
            }
            TimeUnit.MILLISECONDS.sleep(200);
        }
    }

    List<RegistryTarget> nodes() {
        return List.copyOf(nodes);
    }

    /// Returns the port of the given listener on a node.
    public int port(int node, String listener) throws IOException {
        return RegistryTarget.port(
                Files.readString(dataDirectory(node).resolve("ready.json")), listener);
    }

    public long pid(int node) {
        return nodes.get(node).pid();
    }

    public void kill(int node) throws InterruptedException {
        nodes.get(node).process().destroyForcibly().waitFor();
    }

    public void restart(int node) throws IOException, InterruptedException {
        nodes.set(node, start(node));
    }

    @Override
    public void close() {
        // In an orderly stop, the last nodes would wait for successors of their leaders.
        nodes.forEach(node -> node.process().destroyForcibly());
        nodes.forEach(RegistryTarget::close);
    }
}
