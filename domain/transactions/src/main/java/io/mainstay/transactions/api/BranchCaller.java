package io.mainstay.transactions.api;

import java.util.Optional;
import java.util.function.Consumer;

/// Calls branches of one kind of address. Implemented by whoever speaks their protocol. Thread-safe.
public interface BranchCaller {

    /// Why a branch with that address cannot be called from here, a sentence; empty: it can. Quick, and looks at the text only.
    Optional<String> validateTarget(String target);

    /// Returns at once. `done` is called once, on any thread, within the call's time and little more.
    void call(BranchCall call, Consumer<CallResult> done);
}
