package io.mainstay.transactions.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

import pub.dtm.client.barrier.BranchBarrier;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Shows the reason for Mainstay's own barrier: the one in dtm's Java client does not record a saga
/// compensation that arrives before its action.
class DtmBarrierComparisonTest {

    private final JdbcDataSource source = new JdbcDataSource();

    DtmBarrierComparisonTest() throws SQLException {
        source.setURL("jdbc:h2:mem:theirs;MODE=MySQL;DB_CLOSE_DELAY=-1");
        Barrier.createTable(source);
    }

    private List<String> executedOps(boolean ours) throws Exception {
        List<String> done = new ArrayList<>();
        for (String op : List.of("compensate", "action")) {
            if (ours) {
                Barrier.of(new Barrier.Call("saga", "ours", "01", op))
                        .run(source, ignored -> done.add(op));
            } else {
                Map<String, String[]> call =
                        Map.of(
                                "trans_type", new String[] {"saga"},
                                "gid", new String[] {"theirs"},
                                "branch_id", new String[] {"01"},
                                "op", new String[] {op});
                try (Connection connection = source.getConnection()) {
                    new BranchBarrier(call).call(connection, ignored -> done.add(op));
                }
            }
        }
        return done;
    }

    @Test
    void lateActionPassesDtmBarrierButNotOurs() throws Exception {
        assertThat(executedOps(false)).containsExactly("compensate", "action");
        assertThat(executedOps(true)).isEmpty();
    }
}
