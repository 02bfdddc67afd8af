package io.mainstay.gateway.script;

/// Ends a script from within a native function. `pcall` does not catch it.
final class ScriptExit extends RuntimeException {

    final transient ScriptOutcome outcome;

    ScriptExit(ScriptOutcome outcome) {
        super(null, null, false, false);
        this.outcome = outcome;
    }

    static ScriptExit failure(int status, String reason) {
        return new ScriptExit(new ScriptOutcome.Failed(status, reason));
    }
}
