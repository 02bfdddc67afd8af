package io.mainstay.registry.api;

/// The status of an instance, reported by the instance or set by an operator. The names are
/// Eureka's.
public enum ServiceInstanceStatus {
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
