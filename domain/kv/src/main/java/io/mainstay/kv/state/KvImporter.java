package io.mainstay.kv.state;

import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvImportSummary;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.command.KvChange;

import java.util.Arrays;

/// Applies an import; see [io.mainstay.kv.api.KvStore#importBatch].
final class KvImporter {
    private KvImporter() {}

    static KvImportSummary apply(KvEditor editor, KvChange.Import batch) {
        editor.raiseRevision(batch.sourceRevision());
        batch.entries().forEach(entry -> editor.raiseRevision(entry.modRevision()));
        int leases = 0;
        for (KvLeaseTerms terms : batch.leases()) {
            if (editor.view().lease(terms.id()) == null) {
                editor.grant(terms);
                leases++;
            }
        }
        int written = 0;
        int unchanged = 0;
        int conflicts = 0;
        int orphans = 0;
        for (KvEntry entry : batch.entries()) {
            KvEntry old = editor.view().get(entry.key());
            boolean isSame = old != null && hasSameContent(old, entry);
            boolean isNewer = old == null || entry.modRevision() > old.modRevision();
            if (isSame && !(isNewer && batch.overwrites())) {
                unchanged++;
            } else if (old != null && !batch.overwrites()) {
                conflicts++;
            } else if (entry.lease() != 0 && editor.view().lease(entry.lease()) == null) {
                orphans++;
            } else {
                editor.replace(old, isNewer ? entry : modifiedAt(entry, editor.advance()));
                written++;
            }
        }
        if (written > 0) {
            editor.restartHistory();
        }
        return new KvImportSummary(
                editor.view().revision(), written, unchanged, conflicts, orphans, leases);
    }

    private static boolean hasSameContent(KvEntry one, KvEntry other) {
        return Arrays.equals(one.value(), other.value())
                && one.lease() == other.lease()
                && one.flags() == other.flags();
    }

    private static KvEntry modifiedAt(KvEntry entry, long revision) {
        return new KvEntry(
                entry.key(),
                entry.value(),
                entry.createRevision(),
                revision,
                entry.version(),
                entry.lease(),
                entry.flags(),
                entry.lockIndex());
    }
}
