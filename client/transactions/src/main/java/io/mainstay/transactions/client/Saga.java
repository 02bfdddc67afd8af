package io.mainstay.transactions.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Builds a saga: a sequence of actions, each with a compensation that is called if a later action
/// fails. Not thread-safe.
public final class Saga {

    private final TransactionClient client;
    private final Map<String, Object> fields = new LinkedHashMap<>();
    private final Map<String, Object> custom = new LinkedHashMap<>();
    private final List<Map<String, String>> steps = new ArrayList<>();
    private final List<String> payloads = new ArrayList<>();
    private final Map<String, List<Integer>> dependencies = new LinkedHashMap<>();
    private final String gid;

    Saga(TransactionClient client, String gid) {
        this.client = client;
        this.gid = gid;
        fields.put("gid", gid);
        fields.put("trans_type", "saga");
    }

    /// Adds a step.
    ///
    /// @param action the URL to call with the payload
    /// @param compensation the URL that undoes the action; empty if there is nothing to undo
    public Saga step(String action, String compensation, String payload) {
        steps.add(Map.of("action", action, "compensate", compensation));
        payloads.add(payload);
        return this;
    }

    /// Runs all actions concurrently, except for dependencies declared with [#after].
    public Saga concurrent() {
        custom.put("concurrent", true);
        return this;
    }

    /// Makes a step wait until the other steps have completed.
    ///
    /// @param step the zero-based index of the step; `others` are indexes too
    public Saga after(int step, Integer... others) {
        dependencies.put(Integer.toString(step), List.of(others));
        custom.put("orders", dependencies);
        return this;
    }

    /// Compensates the saga if it has not succeeded within the timeout.
    public Saga timeout(Duration timeout) {
        fields.put("timeout_to_fail", Math.max(1, timeout.toSeconds()));
        return this;
    }

    /// Submits the saga, and returns once the node has stored it durably.
    ///
    /// @return the gid
    public String submit() throws TransactionException {
        fields.put("steps", steps);
        fields.put("payloads", payloads);
        fields.put("custom_data", TransactionClient.JSON.toJson(custom));
        client.callCoordinator("submit", fields);
        return gid;
    }

    /// Submits the saga and waits until it has succeeded.
    ///
    /// @throws TransactionException.Failed if the saga was compensated
    /// @throws TransactionException.Undecided if a service does not respond; the node continues the
    ///     saga
    public String submitAndWait() throws TransactionException {
        fields.put("wait_result", true);
        return submit();
    }
}
