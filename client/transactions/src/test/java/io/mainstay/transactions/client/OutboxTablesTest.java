package io.mainstay.transactions.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

import javax.sql.DataSource;

/// Tests the outbox tables against each database.
class OutboxTablesTest {

    @TempDir Path directory;

    private static void add(DataSource database, String text, boolean committed)
            throws SQLException {
        try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            Outbox.add(connection, OutboxMessage.json("orders", "new", text));
            if (committed) {
                connection.commit();
            } else {
                connection.rollback();
            }
        }
    }

    private static List<Long> sequences(List<OutboxTables.Row> rows) {
        return rows.stream().map(OutboxTables.Row::sequence).toList();
    }

    @ParameterizedTest
    @EnumSource
    void sequenceNumbersFollowPublishOrderAndAreStable(TestDatabase.Kind kind) throws Exception {
        try (TestDatabase started = TestDatabase.start(kind, directory)) {
            DataSource database = started.source();
            Outbox.createTables(database);
            OutboxTables tables = new OutboxTables(database);
            add(database, "one", true);
            add(database, "never", false);
            add(database, "two", true);
            List<OutboxTables.Row> first = tables.nextBatch(10, Set.of());
            assertThat(first)
                    .extracting(row -> new String(row.message().body(), StandardCharsets.UTF_8))
                    .containsExactly("one", "two");
            assertThat(sequences(first)).containsExactly(1L, 2L);

            // The service restarts before any message is confirmed.
            Outbox.createTables(database);
            add(database, "three", true);
            List<OutboxTables.Row> again = new OutboxTables(database).nextBatch(10, Set.of());
            assertThat(sequences(again)).containsExactly(1L, 2L);
            assertThat(again.get(0).publisher()).isEqualTo(first.get(0).publisher());
            assertThat(again.get(0).messageId()).isEqualTo(first.get(0).messageId());

            tables.deleteSent(again.subList(0, 1));
            tables.resetSequence(again.subList(1, 2));
            List<OutboxTables.Row> rest = tables.nextBatch(10, Set.of());
            assertThat(sequences(rest)).containsExactly(3L, 4L);
            assertThat(rest.get(0).messageId()).isEqualTo(again.get(1).messageId());
        }
    }

    @ParameterizedTest
    @EnumSource
    void idsDoNotRepeatAfterARestore(TestDatabase.Kind kind) throws Exception {
        try (TestDatabase started = TestDatabase.start(kind, directory)) {
            DataSource database = started.source();
            Outbox.createTables(database);
            OutboxTables one = new OutboxTables(database);
            OutboxTables other = new OutboxTables(database);
            List<OutboxTables.Row> all = new ArrayList<>();
            for (OutboxTables relay : List.of(one, one, other, one, new OutboxTables(database))) {
                add(database, "new", true);
                // A late confirm is for a row that had the same key before the restore.
                relay.deleteSent(all);
                all.addAll(relay.nextBatch(10, Set.of()));
                try (Connection connection = database.getConnection();
                        var restore = connection.createStatement()) {
                    restore.execute("drop table outbox_message");
                    restore.execute("update outbox_publisher set last_number = 0");
                }
                Outbox.createTables(database);
            }
            assertThat(all).hasSize(5).extracting(OutboxTables.Row::id).containsOnly(1L);
            assertThat(all).extracting(OutboxTables.Row::messageId).doesNotHaveDuplicates();
            assertThat(all)
                    .extracting(row -> row.publisher() + " " + row.sequence())
                    .doesNotHaveDuplicates();
        }
    }

    @ParameterizedTest
    @EnumSource
    void bodyAndHeadersArePreserved(TestDatabase.Kind kind) throws Exception {
        try (TestDatabase started = TestDatabase.start(kind, directory)) {
            DataSource database = started.source();
            Outbox.createTables(database);
            byte[] body = new byte[100_000];
            for (int i = 0; i < body.length; i++) {
                body[i] = (byte) i;
            }
            Map<String, String> headers = Map.of("a&b=c", "Grüße, 'x' %20", "empty", "");
            try (Connection connection = database.getConnection()) {
                assertThatThrownBy(
                                () -> Outbox.add(connection, OutboxMessage.json("", "queue", "{}")))
                        .hasMessageContaining("requires a transaction");
                connection.setAutoCommit(false);
                Outbox.add(connection, new OutboxMessage("", "queue", "", headers, body));
                connection.commit();
            }
            OutboxMessage read = new OutboxTables(database).nextBatch(1, Set.of()).get(0).message();
            assertThat(read.body()).isEqualTo(body);
            assertThat(read.headers()).isEqualTo(headers);
        }
    }
}
