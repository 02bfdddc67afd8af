package io.mainstay.configuration.api;

import java.util.List;

/// The Git repository whose files this node mirrors into documents. A node has this service only with
/// `documents.git.uri`. Thread-safe; no call blocks.
public interface GitSource {

    /// Marks the documents that the mirror may remove.
    String TAG = "git-mirror";

    /// Returns the tag of the default label's documents in a repository where `label` is another branch.
    static String tagForOtherThan(String label) {
        return "not-" + label;
    }

    /// Returns whether a mirrored document is known to belong to another branch than `label`.
    static boolean isFromOtherBranch(Document document, String label) {
        return isMirrored(document)
                && List.of(document.metadata().tags().split(",", -1))
                        .contains(tagForOtherThan(label));
    }

    static boolean isMirrored(Document document) {
        return (document.metadata().tags() + ",").startsWith(TAG + ",");
    }

    String namespace();

    /// Returns the secret of the repository's webhook; empty if there is none.
    String webhookSecret();

    /// Whether the cluster has the default label's documents, of any commit.
    boolean isLoaded();

    /// Returns the errors of the last poll.
    List<String> problems();

    /// Whether the first poll has neither loaded the documents nor failed.
    default boolean isStarting() {
        return problems().isEmpty() && !isLoaded();
    }

    /// Polls the repository within about a second. Calls until then share one poll.
    void requestPoll();
}
