package io.mainstay.configuration.api;

/// The Git repository whose files this node mirrors into documents. A node has this service only with
/// `documents.git.uri`. Thread-safe; no call blocks.
public interface GitSource {

    String namespace();

    /// Returns the secret of the repository's webhook; empty if there is none.
    String webhookSecret();

    /// Polls the repository within about a second. Calls until then share one poll.
    void requestPoll();
}
