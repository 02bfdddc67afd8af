package io.mainstay.registry.push;

/// Who is told: a subscription of a head's connection. Called by the push thread, or by whoever
/// calls [PushSubscription#onReady()], never by two at a time; must not block.
public interface PushSubscriber {

    /// Whether more can be sent now. If not, the subscriber calls [PushSubscription#onReady()]
    /// later and is then told once from where it was.
    boolean isReady();

    /// Sends it; returns the bytes that it takes on the wire.
    int push(ServiceDelta delta);
}
