package io.mainstay.client;

import java.util.List;

/// The client's snapshot of one service's instances at one revision. The revision is the raft
/// offset of the service's last change. Immutable.
///
/// @param service the service name in lower case
/// @param revision the revision reported by the node; 0 before the first update. Never decreases
///     while the client stays with one cluster
/// @param instances all instances regardless of status, sorted by instance id
/// @param freshness whether the view is up to date
/// @param asOfMs the time at which a node last confirmed the view, in Unix ms; 0 if never
public record ServiceView(
        String service, long revision, List<Instance> instances, Freshness freshness, long asOfMs) {

    public enum Freshness {
        /// No data has been received yet.
        UNKNOWN,
        /// Received from a node or loaded from the cache file, but no node is responding now. The
        /// view may be out of date.
        STALE,
        /// A node is connected and pushes every change.
        LIVE
    }

    public ServiceView {
        instances = List.copyOf(instances);
    }

    /// Returns the instances whose status is `UP`.
    public List<Instance> up() {
        return instances.stream().filter(one -> one.status() == InstanceStatus.UP).toList();
    }

    public boolean live() {
        return freshness == Freshness.LIVE;
    }

    /// Whether the view has any data. If not, an empty list does not mean that the service has no
    /// instances.
    public boolean known() {
        return freshness != Freshness.UNKNOWN;
    }
}
