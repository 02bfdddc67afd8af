package io.mainstay.cli;

import java.util.List;

/// A command that supplies shell completion candidates for its parameters.
public interface CompletionSource {

    /// @param label the label of a parameter, or the name of an option: `QUEUE`, `VHOST`
    /// @param prefix the text typed so far; names with another prefix may be omitted
    List<String> completions(String label, String prefix);
}
