package io.mainstay.messaging.queue.session;

import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;

/// Combines the outcomes of a message that was published to several raft groups. Notifies the
/// publisher once, with the worst outcome, after all groups have responded. Not thread-safe.
public final class PublishOutcomeAggregator implements PublishListener {

    private final PublishListener listener;
    private int remaining;
    private PublishOutcome worst = PublishOutcome.CONFIRMED;

    public PublishOutcomeAggregator(PublishListener listener, int groups) {
        this.listener = listener;
        this.remaining = groups;
    }

    @Override
    public void onPublishOutcome(long sequence, PublishOutcome outcome) {
        if (outcome.ordinal() > worst.ordinal()) {
            worst = outcome;
        }
        remaining--;
        if (remaining == 0) {
            listener.onPublishOutcome(sequence, worst);
        }
    }
}
