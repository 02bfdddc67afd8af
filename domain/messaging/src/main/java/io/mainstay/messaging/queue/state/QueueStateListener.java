package io.mainstay.messaging.queue.state;

import java.util.Collection;

/// Hears, on the apply thread, what became of queues since the last time.
public interface QueueStateListener {

    /// @param queues that were opened or whose content changed
    /// @param deleted ids of those that are gone
    void onApplied(Collection<QueueState> queues, Collection<Long> deleted);

    /// Delayed exchanges that were opened or where messages came or went; before [#onApplied].
    void onDelayedExchangesChanged(Collection<DelayedExchangeState> exchanges);

    /// What full queues did not take; before [#onApplied].
    void onPublishesRejected(Collection<RejectedMessage> messages);

    /// Everything is as a snapshot has it.
    void onRestored(Collection<QueueState> queues);
}
