package io.mainstay.cli;

import java.util.List;

/// A command whose parameters are names that somebody knows.
public interface CompletionSource {

    /// @param label the label of a parameter, or an option's name: `QUEUE`, `VHOST`
    /// @param prefix its beginning, as typed; names that begin otherwise may be left out
    List<String> completions(String label, String prefix);
}
