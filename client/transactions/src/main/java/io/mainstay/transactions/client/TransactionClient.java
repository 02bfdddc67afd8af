package io.mainstay.transactions.client;

import org.jspecify.annotations.Nullable;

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

import javax.sql.DataSource;

/// Begins transactions at a Mainstay node, or at a dtm server: both have the same API.
///
/// ```java
/// TransactionClient client = TransactionClient.to("http://localhost:36789");
/// client.saga()
///         .step("lb://stock/take", "lb://stock/put-back", json)
///         .step("lb://payment/charge", "lb://payment/refund", json)
///         .submit();
/// ```
/// Thread-safe; its calls wait for their answers.
public final class TransactionClient {

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    /// A node answers who waits for the end of a transaction within 35 s.
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(45);

    private static final int MAX_ATTEMPTS = 3;
    private static final int OK = 200;
    private static final int FAILURE = 409;
    private static final int ONGOING = 425;
    private static final int UNAVAILABLE = 503;

    private final HttpClient http =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build();
    private final URI base;
    private final String authorization;

    private TransactionClient(URI base, String authorization) {
        this.base = base;
        this.authorization = authorization;
    }

    /// @param node as `http://localhost:36789`; with `user:password@` before the host where the node has users
    public static TransactionClient to(String node) {
        URI uri = URI.create(node);
        String user = uri.getUserInfo();
        String authorization =
                user == null
                        ? ""
                        : "Basic "
                                + Base64.getEncoder()
                                        .encodeToString(user.getBytes(StandardCharsets.UTF_8));
        String host = uri.getHost() + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
        return new TransactionClient(
                URI.create(uri.getScheme() + "://" + host + "/api/dtmsvr/"), authorization);
    }

    /// Actions that are undone if a later one fails.
    public Saga saga() {
        return saga(newGid());
    }

    /// @param gid names the transaction: whoever sends it twice means the same one
    public Saga saga(String gid) {
        return new Saga(this, gid);
    }

    /// Reservations that are all confirmed or all cancelled.
    public Tcc tcc() throws TransactionException {
        return tcc(Duration.ZERO);
    }

    /// @param timeout after which everything is cancelled unless it is confirmed, whole seconds; zero: as the node is set
    public Tcc tcc(Duration timeout) throws TransactionException {
        return Tcc.begin(this, newGid(), timeout);
    }

    /// Calls that follow a local transaction, and are made if and only if that is committed.
    ///
    /// @param check an address of this service that answers with [Barrier#wasCommitted]
    public Message message(String check) {
        return new Message(this, newGid(), check);
    }

    /// Tells the node what this service has done, by the rows of its barriers; the node compares it
    /// with its log, and shows what does not agree until the next report. A Mainstay node only.
    ///
    /// @param service as addresses of its branches begin: `lb://stock`
    /// @param window how far back
    /// @return where they do not agree
    public List<Discrepancy> report(DataSource database, String service, Duration window)
            throws TransactionException, SQLException {
        return BarrierReport.parseDiscrepancies(callCoordinator("report", BarrierReport.read(database, service, window)));
    }

    private static String newGid() {
        return UUID.randomUUID().toString();
    }

    /// Asks the node; again if the answer was lost, since each of its calls may come twice.
    ///
    /// @return its answer
    /// @throws TransactionException.Failed if it said no
    /// @throws TransactionException.Undecided if it said nothing, or that the transaction goes on
    String callCoordinator(String call, Map<String, Object> fields) throws TransactionException {
        HttpRequest request =
                request(base.resolve(call))
                        .POST(BodyPublishers.ofString(MinimalJsonWriter.of(fields)))
                        .build();
        @Nullable IOException lastFailure = null;
        for (int i = 0; i < MAX_ATTEMPTS; i++) {
            try {
                HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
                if (response.statusCode() != UNAVAILABLE || i == MAX_ATTEMPTS - 1) {
                    checkStatus(call, response);
                    return response.body();
                }
            } catch (IOException e) {
                lastFailure = e;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new TransactionException.Undecided("Interrupted while waiting for the node", e);
            }
        }
        String message = base + " did not respond to " + call;
        throw lastFailure == null
                ? new TransactionException.Undecided(message)
                : new TransactionException.Undecided(message, lastFailure);
    }

    private static void checkStatus(String call, HttpResponse<String> response)
            throws TransactionException {
        String message = "%s returned HTTP %d: %s".formatted(call, response.statusCode(), response.body());
        switch (response.statusCode()) {
            case OK -> {
                // As it should be.
            }
            case FAILURE -> throw new TransactionException.Failed(message);
            case ONGOING, UNAVAILABLE -> throw new TransactionException.Undecided(message);
            default -> throw new TransactionException(message);
        }
    }

    /// Calls a branch from here, as a node would.
    ///
    /// @return what it answered
    /// @throws TransactionException if the answer is no success
    String callBranch(String address, Barrier.Call call, String payload) throws TransactionException {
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

    private HttpRequest.Builder request(URI uri) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri)
                        .timeout(RESPONSE_TIMEOUT)
                        .header("Content-Type", "application/json");
        return authorization.isEmpty() ? request : request.header("Authorization", authorization);
    }
}
