package io.mainstay.transactions.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// A TCC (try, confirm, cancel) transaction: each branch reserves something, and then all branches
/// are confirmed or all are cancelled.
///
/// ```java
/// try (Tcc tcc = client.tcc()) {
///     tcc.reserve("http://stock:8080/try", "lb://stock/confirm", "lb://stock/cancel", json);
///     tcc.reserve("http://payment:8080/try", "lb://payment/confirm", "lb://payment/cancel", json);
///     tcc.confirm();
/// }
/// ```
/// Closing the transaction without [#confirm] cancels it. Not thread-safe.
public final class Tcc implements AutoCloseable {

    private static final String TYPE = "tcc";

    private final TransactionClient client;
    private final String gid;
    private int branches;
    private boolean decided;

    private Tcc(TransactionClient client, String gid) {
        this.client = client;
        this.gid = gid;
    }

    /// @param timeout the node cancels the transaction if it is undecided after this time; zero
    ///     uses the node's setting
    static Tcc begin(TransactionClient client, String gid, Duration timeout)
            throws TransactionException {
        Map<String, Object> fields = new HashMap<>(Map.of("gid", gid, "trans_type", TYPE));
        if (!timeout.isZero()) {
            fields.put("timeout_to_fail", Math.max(1, timeout.toSeconds()));
        }
        client.callCoordinator("prepare", fields);
        return new Tcc(client, gid);
    }

    public String gid() {
        return gid;
    }

    /// Registers the branch with the node, then calls its try operation.
    ///
    /// @param attempt the URL of the try operation; all three URLs are called with the payload
    /// @return the response body of the try operation
    /// @throws TransactionException if the try failed or its outcome is unknown; exit the
    ///     try-with-resources block to cancel all branches
    public String reserve(String attempt, String confirm, String cancel, String payload)
            throws TransactionException {
        return client.callBranch(attempt, register(confirm, cancel, payload), payload);
    }

    /// Registers a branch whose try operation runs in this process. Run it behind
    /// [Barrier#of(Barrier.Call)].
    ///
    /// @param confirm the URL to call if the transaction is confirmed; empty if there is nothing to
    ///     confirm
    /// @param cancel the URL to call otherwise, even if the try operation never ran
    /// @return the branch call from which to create the barrier
    public Barrier.Call register(String confirm, String cancel, String payload)
            throws TransactionException {
        String branch = String.format("%02d", ++branches);
        client.callCoordinator(
                "registerBranch",
                Map.of(
                        "gid", gid,
                        "trans_type", TYPE,
                        "branch_id", branch,
                        "data", payload,
                        "confirm", confirm,
                        "cancel", cancel));
        return new Barrier.Call(TYPE, gid, branch, "try");
    }

    /// Commits the transaction. The node confirms the branches, possibly after this method has
    /// returned.
    public void confirm() throws TransactionException {
        // Set first, in case the response is lost: the node has either committed or will cancel on
        // timeout.
        decided = true;
        client.callCoordinator("submit", Map.of("gid", gid, "trans_type", TYPE));
    }

    /// Cancels the transaction unless it was confirmed. If the request does not reach the node, the
    /// node cancels on timeout.
    @Override
    public void close() throws TransactionException {
        if (!decided) {
            decided = true;
            client.callCoordinator("abort", Map.of("gid", gid, "trans_type", TYPE));
        }
    }
}
