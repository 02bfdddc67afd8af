package io.mainstay.transactions.client;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

import javax.sql.DataSource;

/// Begins distributed transactions on a Mainstay node or a dtm server; both have the same API.
///
/// ```java
/// TransactionClient client = TransactionClient.to("http://localhost:36789");
/// client.saga()
///         .step("lb://stock/take", "lb://stock/put-back", json)
///         .step("lb://payment/charge", "lb://payment/refund", json)
///         .submit();
/// ```
/// Thread-safe. All calls block until the response arrives.
public final class TransactionClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /// A node responds within 35 s to a request that waits for a transaction's result.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(45);

    static final Gson JSON = new GsonBuilder().disableHtmlEscaping().create();

    /// Retries of an unavailable node last this long, which covers a leader election.
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(10);

    /// A password may contain a comma.
    private static final Pattern NODE_SEPARATOR = Pattern.compile("\\s*,\\s*(?=https?://)");

    private static final long RETRY_BACKOFF_MS = 200;
    private static final int MIN_ATTEMPTS = 3;
    private static final int OK = 200;
    private static final int FAILURE = 409;
    private static final int ONGOING = 425;
    private static final int UNAVAILABLE = 503;

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build();
    private final List<Node> nodes;
    private final String application;

    /// The index of the node that gets the next request.
    private final AtomicInteger current = new AtomicInteger();

    private record Node(URI base, String authorization) {
        static Node parse(String address) {
            URI uri = URI.create(address);
            String user = uri.getUserInfo();
            String authorization =
                    user == null
                            ? ""
                            : "Basic "
                                    + Base64.getEncoder()
                                            .encodeToString(user.getBytes(StandardCharsets.UTF_8));
            String host = uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
            return new Node(
                    URI.create(uri.getScheme() + "://" + host + "/api/dtmsvr/"), authorization);
        }
    }

    private TransactionClient(List<Node> nodes, String application) {
        this.nodes = nodes;
        this.application = application;
    }

    /// @param nodes such as `http://localhost:36789`, or the URLs of a cluster's nodes, separated by
    ///     commas. Put `user:password@` before each host if the nodes require authentication
    public static TransactionClient to(String nodes) {
        return new TransactionClient(
                NODE_SEPARATOR.splitAsStream(nodes).map(Node::parse).toList(), "");
    }

    /// Returns a client that sends this name as its `User-Agent`, by which the node's service map recognizes the application.
    public TransactionClient named(String applicationName) {
        return new TransactionClient(nodes, applicationName.replaceAll("[^ -~]", "?"));
    }

    /// Creates a saga with a random gid.
    public Saga saga() {
        return saga(newGid());
    }

    /// @param gid the global transaction id; submitting the same gid twice refers to the same
    ///     transaction
    public Saga saga(String gid) {
        return new Saga(this, gid);
    }

    /// Begins a TCC transaction with the node's default timeout.
    public Tcc tcc() throws TransactionException {
        return tcc(Duration.ZERO);
    }

    /// @param timeout in whole seconds; the node cancels the transaction if it is not confirmed by
    ///     then. Zero uses the node's setting
    public Tcc tcc(Duration timeout) throws TransactionException {
        return Tcc.begin(this, newGid(), timeout);
    }

    /// Creates a transactional message: calls that are made if and only if a local transaction
    /// commits.
    ///
    /// @param check the check-back URL of this service, which responds with the result of
    ///     [Barrier#wasCommitted]
    public Message message(String check) {
        return new Message(this, newGid(), check);
    }

    /// Reports this service's completed branches, read from its barrier table. The node compares
    /// them with its transaction log and shows the discrepancies until the next report. Not
    /// supported by dtm.
    ///
    /// @param service the prefix of this service's branch URLs, such as `lb://stock`
    /// @param window the period to report, up to now
    /// @return the discrepancies
    public List<Discrepancy> report(DataSource database, String service, Duration window)
            throws TransactionException, SQLException {
        return BarrierReport.parseDiscrepancies(
                callCoordinator("report", BarrierReport.read(database, service, window)));
    }

    private static String newGid() {
        return UUID.randomUUID().toString();
    }

    /// Returns whether the node is cancelling this branch of a TCC transaction, and has registered it
    /// with this cancel URL and payload. Use it to verify a cancel call from an untrusted client.
    ///
    /// @param path the end of the registered URL
    public boolean isCancelling(Barrier.Call call, String path, String payload)
            throws TransactionException {
        String query = "query?" + QueryStringCodec.format(Map.of("gid", call.gid()));
        JsonObject found =
                JsonParser.parseString(send(query, HttpRequest.Builder::GET)).getAsJsonObject();
        if (!(found.get("transaction") instanceof JsonObject transaction)
                || !text(transaction, "status").equals("aborting")) {
            return false;
        }
        String encoded =
                Base64.getEncoder().encodeToString(payload.getBytes(StandardCharsets.UTF_8));
        return found.getAsJsonArray("branches").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .anyMatch(
                        branch ->
                                text(branch, "branch_id").equals(call.branch())
                                        && text(branch, "op").equals("cancel")
                                        && text(branch, "url").endsWith(path)
                                        && text(branch, "bin_data").equals(encoded));
    }

    private static String text(JsonObject fields, String name) {
        return fields.has(name) ? fields.get(name).getAsString() : "";
    }

    /// Sends a request to a node. Retries at the next one if the response is lost, which is safe because all
    /// requests are idempotent.
    ///
    /// @return the response body
    /// @throws TransactionException.Failed if the node reports a failure
    /// @throws TransactionException.Undecided if there is no response, or the transaction is still
    ///     in progress
    String callCoordinator(String call, Map<String, Object> fields) throws TransactionException {
        return send(call, request -> request.POST(BodyPublishers.ofString(JSON.toJson(fields))));
    }

    private String send(String call, UnaryOperator<HttpRequest.Builder> method)
            throws TransactionException {
        long startNanos = System.nanoTime();
        int minAttempts = MIN_ATTEMPTS * nodes.size();
        for (int attempt = 1; ; attempt++) {
            int index = current.get();
            Node node = nodes.get(index);
            HttpRequest request = method.apply(request(node, call)).build();
            try {
                if (attempt > 1) {
                    Thread.sleep(RETRY_BACKOFF_MS);
                }
                HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
                if (response.statusCode() != UNAVAILABLE
                        || (attempt >= minAttempts
                                && System.nanoTime() - startNanos > RETRY_PERIOD.toNanos())) {
                    checkStatus(call, response);
                    return response.body();
                }
            } catch (IOException e) {
                if (attempt >= minAttempts) {
                    throw new TransactionException.Undecided(
                            node.base() + " did not respond to " + call, e);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new TransactionException.Undecided(
                        "Interrupted while waiting for the node", e);
            }
            current.compareAndSet(index, (index + 1) % nodes.size());
        }
    }

    private static void checkStatus(String call, HttpResponse<String> response)
            throws TransactionException {
        String message =
                "%s returned HTTP %d: %s".formatted(call, response.statusCode(), response.body());
        switch (response.statusCode()) {
            case OK -> {
                // Success.
            }
            case FAILURE -> throw new TransactionException.Failed(message);
            case ONGOING, UNAVAILABLE -> throw new TransactionException.Undecided(message);
            default -> throw new TransactionException(message);
        }
    }

    /// Calls a branch directly, in the same way as a node.
    ///
    /// @return the response body
    /// @throws TransactionException if the call did not succeed
    String callBranch(String address, Barrier.Call call, String payload)
            throws TransactionException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(QueryStringCodec.appendBranchCall(address, call)))
                        .timeout(RESPONSE_TIMEOUT)
                        .header("Content-Type", "application/json")
                        .POST(BodyPublishers.ofString(payload))
                        .build();
        try {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            String body = response.body();
            if (response.statusCode() / 100 != 2 || body.contains("FAILURE")) {
                throw new TransactionException.Failed(
                        "%s returned HTTP %d: %s".formatted(address, response.statusCode(), body));
            }
            return body;
        } catch (IOException e) {
            throw new TransactionException(address + " did not respond", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new TransactionException("Interrupted while waiting for " + address, e);
        }
    }

    private HttpRequest.Builder request(Node node, String call) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(node.base().resolve(call))
                        .timeout(RESPONSE_TIMEOUT)
                        .header("Content-Type", "application/json");
        if (!application.isEmpty()) {
            request.header("User-Agent", application);
        }
        return node.authorization().isEmpty()
                ? request
                : request.header("Authorization", node.authorization());
    }
}
