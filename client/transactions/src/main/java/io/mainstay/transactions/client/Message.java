package io.mainstay.transactions.client;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

/// A transactional message (dtm's two-phase message): calls that are made if and only if a local
/// transaction commits. It works like an outbox, but needs no relay.
///
/// ```java
/// client.message("lb://orders/was-committed")
///         .to("lb://notification/notify", json)
///         .send(dataSource, connection -> insertOrder(connection, order));
/// ```
/// If this process crashes midway, the node checks back with the service to learn whether the
/// transaction committed. Not thread-safe.
public final class Message {

    private final TransactionClient client;
    private final String gid;
    private final Map<String, Object> fields = new LinkedHashMap<>();
    private final List<Map<String, String>> steps = new ArrayList<>();
    private final List<String> payloads = new ArrayList<>();

    Message(TransactionClient client, String gid, String checkBackUrl) {
        this.client = client;
        this.gid = gid;
        fields.put("gid", gid);
        fields.put("trans_type", "msg");
        fields.put("query_prepared", checkBackUrl);
        fields.put("steps", steps);
        fields.put("payloads", payloads);
    }

    /// Adds a call.
    ///
    /// @param address called with the payload, and retried until it succeeds
    public Message to(String address, String payload) {
        steps.add(Map.of("action", address));
        payloads.add(payload);
        return this;
    }

    /// Delays all calls by at least this long.
    public Message delay(Duration delay) {
        fields.put(
                "custom_data", TransactionClient.JSON.toJson(Map.of("delay", delay.toSeconds())));
        return this;
    }

    /// Runs the work in a new transaction. After the commit, the node makes the calls.
    ///
    /// @return the gid
    /// @throws SQLException from the work; it is rolled back, and no call is made
    public String send(DataSource database, Work work) throws TransactionException, SQLException {
        client.callCoordinator("prepare", fields);
        // Do not abort if this throws: the commit may have succeeded with its response lost. The
        // node checks back after its timeout.
        if (!Barrier.ofMessage(gid).run(database, work)) {
            throw new TransactionException.Failed(
                    "Message aborted: the node checked back before the local transaction committed");
        }
        try {
            client.callCoordinator("submit", fields);
        } catch (TransactionException.Undecided e) {
            // The transaction is committed, so the node's check-back will find it.
            return gid;
        }
        return gid;
    }
}
