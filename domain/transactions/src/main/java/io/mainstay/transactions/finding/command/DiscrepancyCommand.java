package io.mainstay.transactions.finding.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.CodedBy;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.Since;
import io.mainstay.transactions.api.TransactionDiscrepancy;

import java.util.List;

/// Replaces a service's stored discrepancies with those from its latest report. A discrepancy is a
/// mismatch between the transaction log and the calls that the service reports having executed.
///
/// ```
/// service | number of discrepancies | each: gid, branch, description
/// ```
///
/// @param discrepancies all for that service; empty if it matches the log
@Encoded
@Since(DiscrepancyCommand.LEVEL)
@CodedBy(DiscrepancyCommand.class)
public record DiscrepancyCommand(String service, List<TransactionDiscrepancy> discrepancies) {

    /// The [FormatLevel] that introduced this command.
    public static final int LEVEL = 4;

    public static final FieldCodec<DiscrepancyCommand> CODEC =
            FieldCodec.of(DiscrepancyCommand.class);

    public DiscrepancyCommand {
        discrepancies = List.copyOf(discrepancies);
    }

    static void write(FieldWriter out, DiscrepancyCommand report) {
        out.text(report.service).count(report.discrepancies.size());
        report.discrepancies.forEach(
                each -> out.text(each.gid()).text(each.branch()).text(each.description()));
    }

    static DiscrepancyCommand read(FieldReader in) {
        String service = in.text();
        return new DiscrepancyCommand(
                service,
                in.list(
                        () ->
                                new TransactionDiscrepancy(
                                        service, in.text(), in.text(), in.text())));
    }
}
