package io.mainstay.transactions.lock.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A change to the row locks of one raft group.
///
/// ```
/// kind (1 acquire, 2 release) | database | gid | number of rows | rows
/// ```
public sealed interface RowLockCommand {

    /// The [FormatLevel] that introduced these commands.
    int LEVEL = 2;

    String database();

    String gid();

    List<String> rows();

    /// Locks all rows or none.
    record Acquire(String database, String gid, List<String> rows) implements RowLockCommand {}

    /// Releases the transaction's locks on the given rows, or on all rows if the list is empty.
    record Release(String database, String gid, List<String> rows) implements RowLockCommand {}

    static ByteBuffer encode(RowLockCommand command) {
        FieldWriter out = new FieldWriter(64 + 32 * command.rows().size());
        out.number(command instanceof Acquire ? 1 : 2)
                .text(command.database())
                .text(command.gid())
                .number(command.rows().size());
        command.rows().forEach(out::text);
        return out.finish();
    }

    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    static RowLockCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        FieldReader in = new FieldReader(bytes);
        long kind = in.number();
        Check.that(kind == 1 || kind == 2, "Unknown row lock command type %d", kind);
        String database = in.text();
        String gid = in.text();
        List<String> rows = new ArrayList<>();
        for (int remaining = in.count(1); remaining > 0; remaining--) {
            rows.add(in.text());
        }
        return kind == 1 ? new Acquire(database, gid, rows) : new Release(database, gid, rows);
    }
}
