package io.mainstay.client;

/// The status of an instance, as reported by the instance or overridden by an operator.
public enum InstanceStatus {
    /// Ready for traffic.
    UP,
    /// Do not send traffic: a health check failed.
    DOWN,
    /// Not yet ready.
    STARTING,
    /// Deliberately removed from traffic.
    OUT_OF_SERVICE,
    UNKNOWN
}
