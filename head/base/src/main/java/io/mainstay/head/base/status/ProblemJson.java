package io.mainstay.head.base.status;

/// A health problem of a node.
///
/// @param code a stable, machine-readable identifier
/// @param problem what is wrong, and why
/// @param advice what to do
public record ProblemJson(String code, String problem, String advice) {}
