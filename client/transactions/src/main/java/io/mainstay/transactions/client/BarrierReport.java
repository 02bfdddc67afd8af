package io.mainstay.transactions.client;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

/// Builds a report of the transaction branches that a service has completed, from the rows that
/// [Barrier] inserts to deduplicate their calls. The node compares the report with its transaction
/// log.
final class BarrierReport {

    /// Max rows per report.
    private static final int MAX_ROWS = 20_000;

    private BarrierReport() {}

    /// @param window the period to report, up to now; shortened if it has too many rows
    /// @return the fields of the request to the node
    static Map<String, Object> read(DataSource database, String service, Duration window)
            throws SQLException {
        Instant now = Instant.now();
        Instant from = now.minus(window);
        List<String> rows = new ArrayList<>();
        try (Connection connection = database.getConnection();
                PreparedStatement select =
                        connection.prepareStatement(
                                "select gid, branch_id, op, create_time from barrier where create_time >= ? and op = reason and trans_type in ('saga', 'tcc', 'msg') and op <> 'msg' order by create_time desc")) {
            select.setMaxRows(MAX_ROWS);
            select.setTimestamp(1, Timestamp.from(from));
            try (ResultSet found = select.executeQuery()) {
                while (found.next()) {
                    rows.add(
                            found.getString(1)
                                    + " "
                                    + found.getString(2)
                                    + " "
                                    + found.getString(3));
                    if (rows.size() == MAX_ROWS) {
                        from = found.getTimestamp(4).toInstant();
                    }
                }
            }
            if (!connection.getAutoCommit()) {
                connection.commit();
            }
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("service", service);
        fields.put("last_ms", Math.max(0, Duration.between(from, now).toMillis()));
        fields.put("age_ms", Math.max(0, Duration.between(now, Instant.now()).toMillis()));
        fields.put("rows", rows);
        return fields;
    }

    /// @param response the node's response body
    static List<Discrepancy> parseDiscrepancies(String response) {
        List<Discrepancy> all = new ArrayList<>();
        for (JsonElement each :
                JsonParser.parseString(response).getAsJsonObject().getAsJsonArray("found")) {
            JsonObject fields = each.getAsJsonObject();
            all.add(
                    new Discrepancy(
                            fields.get("gid").getAsString(),
                            fields.get("branch").getAsString(),
                            fields.get("what").getAsString()));
        }
        return all;
    }
}
