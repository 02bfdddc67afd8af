package io.mainstay.messaging.client;

import io.mainstay.messaging.api.QueueSession;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Commits one transaction at a time. It waits while a backup takes its cut, so that the backup has all of the transaction or none. Confined to the event loop.
public final class GatedCommitter {
    private final MessagingClient<?> client;
    private final BooleanSupplier isAbandoned;
    private boolean isInGate;

    /// @param isAbandoned whether a commit that is still waiting must fail
    public GatedCommitter(MessagingClient<?> client, BooleanSupplier isAbandoned) {
        this.client = client;
        this.isAbandoned = isAbandoned;
    }

    /// See [QueueSession#commit].
    public void commit(QueueSession.Transaction transaction, Consumer<Boolean> done) {
        Runnable retry = () -> client.runOnEventLoop(() -> commit(transaction, done));
        if (isAbandoned.getAsBoolean()) {
            done.accept(false);
        } else if (client.services().commits().tryEnter(retry)) {
            isInGate = true;
            client.session()
                    .commit(
                            transaction,
                            success -> {
                                leaveGate();
                                done.accept(success);
                            });
        }
    }

    /// Lets backups proceed without waiting for the running commit, if there is one.
    public void leaveGate() {
        if (isInGate) {
            isInGate = false;
            client.services().commits().leave();
        }
    }
}
