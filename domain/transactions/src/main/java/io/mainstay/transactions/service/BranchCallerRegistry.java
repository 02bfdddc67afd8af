package io.mainstay.transactions.service;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.CallResult;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// Maps address schemes to their [BranchCaller]. Thread-safe.
final class BranchCallerRegistry {

    private final Map<String, BranchCaller> byScheme = new ConcurrentHashMap<>();

    private volatile boolean paused;

    /// From now on [#call] does nothing and never completes.
    void pause() {
        paused = true;
    }

    void register(String scheme, BranchCaller caller) {
        byScheme.put(scheme, caller);
    }

    private @Nullable BranchCaller callerFor(String target) {
        int colon = target.indexOf("://");
        return colon < 0 ? null : byScheme.get(target.substring(0, colon));
    }

    /// Returns an error message if the address cannot be called, otherwise empty. An empty address
    /// is valid: there is nothing to call.
    Optional<String> validateTarget(String target) {
        if (target.isEmpty()) {
            return Optional.empty();
        }
        BranchCaller caller = callerFor(target);
        return caller == null
                ? Optional.of(
                        "Address %s has an unsupported scheme (supported: %s)"
                                .formatted(target, new TreeSet<>(byScheme.keySet())))
                : caller.validateTarget(target);
    }

    void call(BranchCall call, Consumer<CallResult> done) {
        if (paused) {
            return;
        }
        BranchCaller caller = callerFor(call.target());
        if (caller == null) {
            done.accept(
                    CallResult.unknown(
                            "this node does not support the scheme of address " + call.target()));
        } else {
            caller.call(call, done);
        }
    }
}
