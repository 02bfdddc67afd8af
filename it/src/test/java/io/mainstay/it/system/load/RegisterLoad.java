package io.mainstay.it.system.load;

import io.mainstay.it.system.check.RegisterHistory;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes increasing versions of one value, reads it over HTTP at every node, and follows it with
/// a subscriber. The value contains its version as [#text], whatever the protocol's format.
public final class RegisterLoad extends LoopingLoad {

    /// The number of acknowledged writes by which a node that reaches its peers may lag.
    public static final int MAX_LAG = 20;

    private static final Pattern VERSION = Pattern.compile("version-(\\d+)");
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// A node that waits two seconds in vain for a majority serves its last documents from then on.
    private static final Duration SLOW_READ = Duration.ofSeconds(1);

    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    enum Consistency {
        LINEARIZABLE,
        BOUNDED_LAG,
        /// Like `BOUNDED_LAG`, for a value that expires while a fault blocks its heartbeats.
        LEASED
    }

    interface VersionWriter {
        void write(NodeProcess node, String text) throws Exception;
    }

    private final RegisterHistory history;
    private final Map<String, Callable<Integer>> finalReads = new TreeMap<>();

    RegisterLoad(LoadContext context, String name) {
        super(context);
        history = new RegisterHistory(name, context::report);
        onMark(history::mark);
    }

    static String text(int version) {
        return "version-" + version;
    }

    private static int versionIn(String text) {
        Matcher matcher = VERSION.matcher(text);
        return matcher.find() ? Integer.parseInt(matcher.group(1)) : RegisterHistory.ABSENT;
    }

    /// Returns the body of a response with status 2xx, or of a `GET` with 404.
    static String call(String method, String url, String json)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(url))
                        .timeout(TIMEOUT)
                        .headers("Accept", "application/json", "Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json))
                        .build();
        HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 == 2
                || (response.statusCode() == 404 && method.equals("GET"))) {
            return response.body();
        }
        throw new IOException(response + " " + response.body());
    }

    /// Sets the writer, and writes the first version.
    void writeWith(VersionWriter writer) {
        ClientLoop.Operation<NodeProcess> write =
                node -> {
                    int version = history.begin();
                    writer.write(node, text(version));
                    history.acknowledge(version);
                };
        Conditions.await(
                "the first version",
                Duration.ofMinutes(1),
                () -> {
                    write.run(context.nodes().getFirst());
                    return true;
                });
        repeat("writes", write);
    }

    void readAt(Consistency consistency, Function<NodeProcess, String> url) {
        for (NodeProcess node : context.nodes()) {
            NodeReader reader = new NodeReader(node, url.apply(node), consistency);
            repeat(readsAt(context.nodes().indexOf(node)), _ -> reader.readAndCheck());
            finalReads.put(reader.name, reader::read);
        }
    }

    /// Returns the name of the operation that needs the node with this index.
    public static String readsAt(int node) {
        return "reads at node " + (node + 1);
    }

    /// Samples the value that a subscribing client holds. Only a new version counts as progress.
    void follow(Callable<String> current) {
        AtomicInteger highest = new AtomicInteger();
        repeat(
                "updates",
                _ -> {
                    int version = versionIn(current.call());
                    if (highest.getAndAccumulate(version, Math::max) >= version) {
                        throw new TimeoutException("Still at version " + version);
                    }
                });
        finalReads.put("the subscriber", () -> versionIn(current.call()));
    }

    /// Like [#follow], for a protocol that pushes versions in order. Returns the listener.
    Consumer<String> listener() {
        AtomicReference<String> current = new AtomicReference<>("");
        follow(current::get);
        return text -> {
            current.set(text);
            history.checkNotification("the subscriber", versionIn(text));
        };
    }

    @Override
    public void verify() throws Exception {
        for (var reader : finalReads.entrySet()) {
            AtomicInteger version = new AtomicInteger();
            context.drain(
                    () -> {
                        version.set(reader.getValue().call());
                        return history.includes(version.get(), history.acknowledgedCount());
                    });
            history.checkFinal(reader.getKey(), version.get());
        }
    }

    /// Decides how current each read at one node must be. Times are counts of acknowledged writes.
    private final class NodeReader {
        private final NodeProcess node;
        private final String name;
        private final String url;
        private final Consistency consistency;

        /// A condition outlasts its fault until the node has caught up, or has had the time to.
        private NodeCondition condition = NodeCondition.HEALTHY;

        private int recoveredAt;
        private int mayLagUntil;

        NodeReader(NodeProcess node, String url, Consistency consistency) {
            this.node = node;
            this.name = "node " + (context.nodes().indexOf(node) + 1);
            this.url = url;
            this.consistency = consistency;
        }

        int read() throws IOException, InterruptedException {
            return versionIn(call("GET", url, ""));
        }

        void readAndCheck() throws IOException, InterruptedException {
            int count = history.acknowledgedCount();
            long start = System.nanoTime();
            boolean isPrompt = false;
            int version;
            updateCondition(count);
            try {
                version = read();
                isPrompt = System.nanoTime() - start < SLOW_READ.toNanos();
            } finally {
                if (!isPrompt) {
                    mayLagUntil = history.acknowledgedCount() + MAX_LAG;
                }
            }
            updateCondition(count);
            if (consistency == Consistency.LEASED && version == RegisterHistory.ABSENT) {
                throw new IOException("The instance is not registered");
            }
            history.checkRead(name, version, requiredWrites(count), condition.circumstance());
            if (history.includes(version, count)) {
                recoveredAt = count;
            }
        }

        private void updateCondition(int count) {
            NodeCondition current = context.condition(node);
            if (current != NodeCondition.HEALTHY) {
                condition = current;
                recoveredAt = count + MAX_LAG;
            } else if (count >= recoveredAt) {
                condition = current;
            }
        }

        private int requiredWrites(int count) {
            if (condition == NodeCondition.DISCONNECTED) {
                return 0;
            }
            return consistency == Consistency.LINEARIZABLE && count >= mayLagUntil
                    ? count
                    : count - MAX_LAG;
        }
    }
}
