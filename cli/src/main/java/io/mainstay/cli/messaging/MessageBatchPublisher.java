package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Publishes messages through the admin API in batches. Sends one batch at a time to preserve their
/// order.
final class MessageBatchPublisher {

    /// Below the admin API's limits per request.
    private static final int MAX_BATCH_MESSAGES = 500;

    private static final int MAX_BATCH_CHARS = 1 << 20;

    private final AdminClient client;
    private final String path;
    private List<Map<String, Object>> batch = new ArrayList<>();
    private int batchChars;
    private Totals total = new Totals(0, 0, 0, 0);

    /// @param unrouted messages routed to no queue
    /// @param rejected messages rejected by a full queue
    /// @param unknown messages that may or may not have been stored
    record Totals(long published, long unrouted, long rejected, long unknown) {

        Totals plus(Object response) {
            return new Totals(
                    published + count(response, "published"),
                    unrouted + count(response, "unrouted"),
                    rejected + count(response, "refused"),
                    unknown + count(response, "unknown"));
        }

        private static long count(Object response, String name) {
            return CliJson.member(response, name) instanceof Number number ? number.longValue() : 0;
        }

        Map<String, Object> toJson() {
            Map<String, Object> fields = new LinkedHashMap<>();
            fields.put("published", published);
            fields.put("unrouted", unrouted);
            fields.put("refused", rejected);
            fields.put("unknown", unknown);
            return fields;
        }
    }

    MessageBatchPublisher(AdminClient client, String path) {
        this.client = client;
        this.path = path;
    }

    void add(Map<String, Object> message) {
        int chars = String.valueOf(message.get("payload")).length();
        if (!batch.isEmpty() && batchChars + chars > MAX_BATCH_CHARS) {
            send();
        }
        batch.add(message);
        batchChars += chars;
        if (batch.size() == MAX_BATCH_MESSAGES) {
            send();
        }
    }

    Totals finish() {
        if (!batch.isEmpty()) {
            send();
        }
        return total;
    }

    private void send() {
        Object response = client.post(path, Map.of("messages", batch));
        total = response == null ? total : total.plus(response);
        batch = new ArrayList<>();
        batchChars = 0;
    }
}
