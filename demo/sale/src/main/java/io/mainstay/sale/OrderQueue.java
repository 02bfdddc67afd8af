package io.mainstay.sale;

/// Carries new orders, and the reminders of their payment deadlines. Each message arrives at least
/// once, as a Spring event; it is redelivered if a listener throws.
interface OrderQueue {

    record Submitted(String order) {}

    record Due(String order) {}

    /// @return whether the broker confirmed the order
    boolean submit(String order) throws InterruptedException;

    /// Schedules a check of the order for its payment deadline.
    void remind(String order) throws InterruptedException;
}
