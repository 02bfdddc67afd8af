package io.mainstay.transactions.api;

import java.util.Optional;
import java.util.function.Consumer;

/// Calls the branches (the services' parts of global transactions) whose addresses have one URL
/// scheme. Implemented by the head (protocol module) for that scheme. Thread-safe.
public interface BranchCaller {

    /// Returns an error message if this node cannot call the address, otherwise empty. Checks only
    /// the syntax, so it is fast.
    Optional<String> validateTarget(String target);

    /// Starts the call without blocking. `done` is called once, on any thread, at the latest
    /// shortly after the call's timeout.
    void call(BranchCall call, Consumer<CallResult> done);
}
