package io.mainstay.common;

/// Whether somebody who writes still has the lock under which it does. Offered by the part of the node that keeps locks, asked by those that take writes.
@FunctionalInterface
public interface FencingTokenValidator {

    /// Of a node without locks: nobody has one.
    FencingTokenValidator NONE = (lock, token) -> false;

    /// Whether the lock is held with that token, as far as this node knows. Any thread, never blocks.
    boolean isHeld(String lock, long token);
}
