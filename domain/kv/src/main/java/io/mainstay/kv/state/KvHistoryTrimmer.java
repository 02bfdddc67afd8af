package io.mainstay.kv.state;

import io.mainstay.kv.api.KvEvent;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.command.KvLimits;
import io.mainstay.kv.view.KvState;

import java.util.Collections;
import java.util.Comparator;

/// Compacts automatically when the history of all stores exceeds its limit. The store with the
/// largest history loses its oldest revisions, so a busy store does not compact a quiet one.
final class KvHistoryTrimmer {

    /// Younger events may use the room that keys leave free. Watchers thus receive a delete that
    /// is larger than the whole history.
    private static final long GRACE_MS = 2_000;

    /// Each step drops this fraction of one store's history, so that few writes pay for a search.
    private static final int STEP_DIVISOR = 16;

    private KvHistoryTrimmer() {}

    static KvState trim(KvState initial, KvLimits limits, long timeMs) {
        KvState state = initial;
        while (state.historyBytes() > Math.max(0, limits.historyBytes())) {
            KvView largest =
                    Collections.max(
                            state.stores().values(),
                            Comparator.comparingLong((KvView view) -> view.history().usedBytes())
                                    .thenComparing(KvView::id));
            boolean hasRoom =
                    state.historyBytes() - limits.historyBytes()
                            <= limits.liveBytes() - state.liveBytes();
            long excess = largest.history().usedBytes() / STEP_DIVISOR;
            long start = 0;
            for (KvEvent event : largest.history()) {
                if (excess < 0 || (hasRoom && timeMs - event.timeMs() < GRACE_MS)) {
                    break;
                }
                excess -= event.usedBytes();
                start = event.revision() + 1;
            }
            if (start == 0) {
                break;
            }
            KvEditor editor = new KvEditor(state, largest, timeMs);
            editor.dropHistoryBefore(start);
            state = editor.finish();
        }
        return state;
    }
}
