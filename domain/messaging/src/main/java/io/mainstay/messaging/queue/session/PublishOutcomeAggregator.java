package io.mainstay.messaging.queue.session;

import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;

/// A message that went to several raft groups: its publisher is told once, when all have answered, the worst of it. One thread only.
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
