package io.mainstay.transactions.client;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Branches that reserve something, and are all confirmed or all cancelled.
///
/// ```java
/// try (Tcc tcc = client.tcc()) {
///     tcc.reserve("http://stock:8080/try", "lb://stock/confirm", "lb://stock/cancel", json);
///     tcc.reserve("http://payment:8080/try", "lb://payment/confirm", "lb://payment/cancel", json);
///     tcc.confirm();
/// }
/// ```
/// What is closed without [#confirm] is cancelled. Not thread-safe.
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

    /// @param timeout after which the node cancels it unless it is decided; zero: as the node is set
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

    /// Calls the branch now, when the node knows how to undo it.
    ///
    /// @param attempt address that reserves; the three are called with the payload
    /// @return what it answered
    /// @throws TransactionException if it could not, or nobody knows: leave the block, and everything is cancelled
    public String reserve(String attempt, String confirm, String cancel, String payload)
            throws TransactionException {
        return client.callBranch(attempt, register(confirm, cancel, payload), payload);
    }

    /// Makes a branch known whose work is done in this process: do it behind [Barrier#of(Barrier.Call)].
    ///
    /// @param confirm address that is called if the transaction is confirmed; empty: there is nothing to confirm
    /// @param cancel address that is called if it is not, also if the work was never done
    /// @return the call that the work answers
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

    /// Decides that all of it happens. It is done when the node has called the branches, which may be later.
    public void confirm() throws TransactionException {
        // Even if the answer is lost: the node has decided, or it cancels by itself.
        decided = true;
        client.callCoordinator("submit", Map.of("gid", gid, "trans_type", TYPE));
    }

    /// Cancels what was not confirmed. If the node does not hear of it, it does so when its time is over.
    @Override
    public void close() throws TransactionException {
        if (!decided) {
            decided = true;
            client.callCoordinator("abort", Map.of("gid", gid, "trans_type", TYPE));
        }
    }
}
