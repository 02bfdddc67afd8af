package io.mainstay.transactions.finding.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.Discrepancy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// What the last report of a service left open, in place of what was open before.
///
/// ```
/// service | number of findings | each: gid, branch, sentence
/// ```
///
/// @param found all of that service; none: it agrees with the log
public record FindingCommand(String service, List<Discrepancy> found) {

    /// The [FormatLevel] at which this form appeared.
    public static final int LEVEL = 4;

    public FindingCommand {
        found = List.copyOf(found);
    }

    public ByteBuffer encode() {
        FieldWriter out = new FieldWriter(256);
        write(out);
        return out.finish();
    }

    public void write(FieldWriter out) {
        out.text(service).number(found.size());
        found.forEach(each -> out.text(each.gid()).text(each.branch()).text(each.what()));
    }

    /// @throws io.mainstay.kernel.group.NewerFormatException if a later release wrote it
    public static FindingCommand decode(int level, ByteBuffer bytes) {
        FormatLevel.requireSupported(level);
        return read(new FieldReader(bytes));
    }

    public static FindingCommand read(FieldReader in) {
        String service = in.text();
        List<Discrepancy> found = new ArrayList<>();
        for (int left = in.count(3); left > 0; left--) {
            found.add(new Discrepancy(service, in.text(), in.text(), in.text()));
        }
        return new FindingCommand(service, found);
    }
}
