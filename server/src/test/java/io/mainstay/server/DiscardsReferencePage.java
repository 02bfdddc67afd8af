package io.mainstay.server;

import io.mainstay.platform.DiscardReason;

/// Renders `docs/reference/discards.md` from [DiscardReason].
final class DiscardsReferencePage {

    private DiscardsReferencePage() {}

    static String render() {
        StringBuilder page =
                new StringBuilder(
                        """
                        # Discarded data

                        This page is generated from the code. A node discards data that it has accepted only if a setting says so, or a
                        rule of the server whose protocol you use. `mainstay_discarded_total` counts each reason, and the log has at most one
                        line a minute for each, which starts with `Discarded`. The expiry of keys, leases and sessions, compaction, and the trimming of
                        histories are not counted.

                        | Reason | Counts | Cause |
                        |---|---|---|
                        """);
        for (DiscardReason reason : DiscardReason.values()) {
            page.append(
                    "| `%s` | %s | %s |\n"
                            .formatted(reason.label(), reason.unit(), reason.cause()));
        }
        return page.toString();
    }
}
