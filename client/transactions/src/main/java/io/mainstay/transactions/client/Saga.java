package io.mainstay.transactions.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Actions, one after the other, each with a compensation that is called if a later one fails. Not thread-safe.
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

    /// @param action address that is called with the payload
    /// @param compensation address that undoes it; empty: there is nothing to undo
    public Saga step(String action, String compensation, String payload) {
        steps.add(Map.of("action", action, "compensate", compensation));
        payloads.add(payload);
        return this;
    }

    /// All actions are called at once, but for those that [#after] has wait.
    public Saga concurrent() {
        custom.put("concurrent", true);
        return this;
    }

    /// The step is called when the others are done.
    ///
    /// @param step from 0, as `others`
    public Saga after(int step, Integer... others) {
        dependencies.put(Integer.toString(step), List.of(others));
        custom.put("orders", dependencies);
        return this;
    }

    /// If it has not succeeded by then, it is undone.
    public Saga timeout(Duration timeout) {
        fields.put("timeout_to_fail", Math.max(1, timeout.toSeconds()));
        return this;
    }

    /// Returns when the node has taken it, for ever.
    ///
    /// @return its gid
    public String submit() throws TransactionException {
        fields.put("steps", steps);
        fields.put("payloads", payloads);
        fields.put("custom_data", MinimalJsonWriter.of(custom));
        client.callCoordinator("submit", fields);
        return gid;
    }

    /// Returns when it has succeeded.
    ///
    /// @throws TransactionException.Failed if it was undone
    /// @throws TransactionException.Undecided if a service does not answer: the node goes on
    public String submitAndWait() throws TransactionException {
        fields.put("wait_result", true);
        return submit();
    }
}
