package io.mainstay.common;

/// The namespaces that exist, as far as this node knows. Available from [NodeServices]. Thread-safe
/// and cheap.
@FunctionalInterface
public interface KnownNamespaces {

    boolean exists(String namespace);
}
