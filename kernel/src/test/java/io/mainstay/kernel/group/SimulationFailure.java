package io.mainstay.kernel.group;

/// Thrown when a simulation violates an invariant.
public final class SimulationFailure extends AssertionError {
    private static final long serialVersionUID = 1L;

    SimulationFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
