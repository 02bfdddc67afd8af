package io.mainstay.transactions.api;

import java.util.Optional;
import java.util.function.Consumer;

/// Stops calling branches when the node shuts down, before the threads of `caller` do. Thread-safe.
///
/// A call that comes later gets no result. The next leader makes it at once, and it does not count
/// against the transaction's retry limit.
public final class StoppableBranchCaller implements BranchCaller, AutoCloseable {

    private final BranchCaller caller;
    private volatile boolean isClosed;

    public StoppableBranchCaller(BranchCaller caller) {
        this.caller = caller;
    }

    @Override
    public Optional<String> validateTarget(String target) {
        return caller.validateTarget(target);
    }

    @Override
    public void call(BranchCall call, Consumer<CallResult> done) {
        try {
            if (!isClosed) {
                caller.call(call, done);
            }
        } catch (RuntimeException failure) {
            if (!isClosed) {
                throw failure;
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
