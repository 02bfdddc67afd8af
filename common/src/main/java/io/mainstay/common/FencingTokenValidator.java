package io.mainstay.common;

/// Checks a writer's fencing token: whether it still holds the lock under which it writes. Provided
/// by the component that manages locks, and used by those that accept writes.
@FunctionalInterface
public interface FencingTokenValidator {

    /// The validator of a node without locks. It rejects every token.
    FencingTokenValidator NONE = (namespace, lock, token) -> false;

    /// Whether the lock is held with this token, as far as this node knows. Callable on any thread;
    /// never blocks.
    ///
    /// @param namespace the home of the writer
    boolean isHeld(String namespace, String lock, long token);
}
