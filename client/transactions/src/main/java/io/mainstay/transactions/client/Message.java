package io.mainstay.transactions.client;

import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

/// Calls that follow a local transaction, and are made if and only if that is committed: an outbox without a relay.
///
/// ```java
/// client.message("lb://orders/was-committed")
///         .to("lb://notification/tell", json)
///         .send(dataSource, connection -> insertOrder(connection, order));
/// ```
/// If this process dies in the middle, the node asks the service whether its transaction was committed. Not thread-safe.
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

    /// @param address is called with the payload until it has succeeded
    public Message to(String address, String payload) {
        steps.add(Map.of("action", address));
        payloads.add(payload);
        return this;
    }

    /// No call is made earlier.
    public Message delay(Duration delay) {
        fields.put("custom_data", MinimalJsonWriter.of(Map.of("delay", delay.toSeconds())));
        return this;
    }

    /// Does the work in a transaction of its own, and has the calls made when it is committed.
    ///
    /// @return the gid
    /// @throws SQLException from the work: it is rolled back, and nobody is called
    public String send(DataSource database, Work work) throws TransactionException, SQLException {
        client.callCoordinator("prepare", fields);
        // Nothing is said if this fails: a commit whose answer was lost may have happened, and the
        // node asks when its time has come.
        if (!Barrier.ofMessage(gid).run(database, work)) {
            throw new TransactionException.Failed(
                    "Message aborted: the node checked back before the local transaction committed");
        }
        try {
            client.callCoordinator("submit", fields);
        } catch (TransactionException.Undecided e) {
            // It is committed, so the node learns it when it asks.
            return gid;
        }
        return gid;
    }
}
