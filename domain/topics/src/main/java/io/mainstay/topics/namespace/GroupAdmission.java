package io.mainstay.topics.namespace;

/// The decision on a client's use of a consumer group or share group.
public sealed interface GroupAdmission {

    GroupAdmission ADMITTED = new Admitted();

    record Admitted() implements GroupAdmission {}

    /// The group belongs to others.
    record Denied(String message) implements GroupAdmission {}

    /// The group is new, and a limit on the number of groups is reached.
    record OverQuota(String message) implements GroupAdmission {}

    /// A coordinator or `meta` is unavailable. A retry may succeed.
    record Unavailable() implements GroupAdmission {}
}
