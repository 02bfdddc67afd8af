package io.mainstay.transactions.finding.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.TransactionDiscrepancy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Replaces a service's stored discrepancies with those from its latest report. A discrepancy is a
/// mismatch between the transaction log and the calls that the service reports having executed.
///
/// ```
/// service | number of discrepancies | each: gid, branch, description
/// ```
///
/// @param discrepancies all for that service; empty if it matches the log
public record DiscrepancyCommand(String service, List<TransactionDiscrepancy> discrepancies) {

    /// The [FormatLevel] that introduced this command.
    public static final int LEVEL = 4;

    public DiscrepancyCommand {
        discrepancies = List.copyOf(discrepancies);
    }

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(256);
        write(out);
        return out.finish();
    }

    public void write(FieldWriter out) {
        out.text(service).number(discrepancies.size());
        discrepancies.forEach(
                each -> out.text(each.gid()).text(each.branch()).text(each.description()));
    }

    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    public static DiscrepancyCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        return read(new FieldReader(bytes));
    }

    public static DiscrepancyCommand read(FieldReader in) {
        String service = in.text();
        List<TransactionDiscrepancy> found = new ArrayList<>();
        for (int remaining = in.count(3); remaining > 0; remaining--) {
            found.add(new TransactionDiscrepancy(service, in.text(), in.text(), in.text()));
        }
        return new DiscrepancyCommand(service, found);
    }
}
