package io.mainstay.spring;

import io.mainstay.client.ClientState;
import io.mainstay.client.MainstayClient;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/// The state of the registry connection, for the health and info endpoints.
///
/// An unreachable registry does not make the application unhealthy: it keeps its cached instance
/// lists, and a platform that restarted every application whenever a node restarts would make the
/// outage worse. The status is therefore `UNKNOWN` in that case. It is `DOWN` only if a node
/// rejects the application, which an operator must fix.
///
/// @param status `UP`, `UNKNOWN` or `DOWN`
public record ConnectionReport(String status, Map<String, Object> details) {

    public static ConnectionReport of(MainstayClient client) {
        ClientState state = client.state();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("phase", state.phase().name());
        details.put("node", state.address());
        details.put("since", Instant.ofEpochMilli(state.sinceMs()).toString());
        details.put("connections", state.connections());
        if (!state.problem().isEmpty()) {
            details.put("problem", state.problem());
        }
        if (state.lastPauseMs() > 0) {
            details.put("lastPauseMs", state.lastPauseMs());
        }
        return new ConnectionReport(
                switch (state.phase()) {
                    case CONNECTED -> "UP";
                    case CONNECTING, WAITING, CLOSED -> "UNKNOWN";
                    case REFUSED -> "DOWN";
                },
                details);
    }
}
