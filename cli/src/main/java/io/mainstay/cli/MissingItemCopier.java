package io.mainstay.cli;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Creates the keys or znodes that a node lacks, and counts the outcomes.
public final class MissingItemCopier {

    private final AdminClient target;
    private long copied;
    private long kept;
    private long skipped;

    public MissingItemCopier(AdminClient target) {
        this.target = target;
    }

    /// Creates an item unless it exists. The node decides that atomically.
    public void create(String path, Object body) {
        try {
            target.create(path, body);
            copied++;
        } catch (CliException failure) {
            if (!List.of("exists", "NODE_EXISTS").contains(failure.errorCode())) {
                throw new CliException(
                        failure.exitCode(),
                        "the copy is incomplete; run it again: " + failure.getMessage(),
                        failure);
            }
            kept++;
        }
    }

    /// Counts an item that belongs to a client's session.
    public void skip() {
        skipped++;
    }

    public Map<String, Long> counts() {
        return new TreeMap<>(Map.of("copied", copied, "kept", kept, "skipped", skipped));
    }

    /// @param skippedKind describes the skipped items, after their number
    public String summary(String noun, String skippedKind) {
        return "copied %s; kept %d existing; skipped %d %s"
                .formatted(QuantityFormatter.plural(copied, noun), kept, skipped, skippedKind);
    }
}
