package io.mainstay.it.system.check;

/// The ways in which a history can be wrong.
public enum Anomaly {
    /// An acknowledged write is missing.
    LOSS,
    /// A write took effect twice.
    DUPLICATE,
    /// An acknowledged write appears after a later one.
    ORDER,
    /// Only a part of a transaction took effect.
    ATOMICITY,
    /// A write appears that was rolled back or never sent.
    PHANTOM,
    /// A read lacks a write that it must include.
    STALENESS
}
