package io.mainstay.messaging.queue.ingress;

import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;

import java.util.concurrent.Executor;

/// The publishing side of a queue session (one connection's access to queues). Receives publish
/// outcomes on its own executor.
public interface PublishSink {

    Executor executor();

    /// Runs on [#executor].
    void onPublishCompleted(
            PublishListener listener, long sequence, int bytes, PublishOutcome outcome);
}
