package io.mainstay.sale;

import io.mainstay.transactions.client.Barrier;
import io.mainstay.transactions.client.Work;

import jakarta.servlet.http.HttpServletRequest;

import org.springframework.http.ResponseEntity;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;

import javax.sql.DataSource;

/// Handles the calls of transaction branches behind a barrier, so that each does its work once.
record Barriers(DataSource database) {

    static final ResponseEntity<Map<String, String>> DONE =
            ResponseEntity.ok(Map.of("result", "SUCCESS"));

    /// A permanent business failure, which a retry cannot fix.
    static final class Impossible extends SQLException {
        private static final long serialVersionUID = 1;

        Impossible(String why) {
            super(why);
        }
    }

    ResponseEntity<Map<String, String>> answer(HttpServletRequest call, Work work)
            throws SQLException {
        try {
            Barrier.of(call.getQueryString()).run(database, work);
            return DONE;
        } catch (Impossible no) {
            return no(409, String.valueOf(no.getMessage()));
        }
    }

    static ResponseEntity<Map<String, String>> no(int status, String why) {
        return ResponseEntity.status(status).body(Map.of("result", "FAILURE", "message", why));
    }

    /// Runs an SQL update. The values are strings and numbers.
    ///
    /// @return the number of changed rows
    static int change(Connection connection, String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }
}
