package io.mainstay.access.service;

import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.view.UserRecord;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Demotes the users that earlier releases imported from RabbitMQ as VIEWERs. It keeps checking, because
/// a node can import one before it learns of the finalization. One thread at a time.
final class TaggedViewerReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(TaggedViewerReconciler.class);

    private final AccessMachine machine;
    private final AccessService access;
    private final BooleanSupplier isActive;
    private final AtomicBoolean isProposing = new AtomicBoolean();
    private long cleanRevision = -1;

    /// @param isActive whether this node leads `meta`, and the cluster has the role MONITOR
    TaggedViewerReconciler(AccessMachine machine, AccessService access, BooleanSupplier isActive) {
        this.machine = machine;
        this.access = access;
        this.isActive = isActive;
    }

    /// Call it periodically. A proposal that fails is repeated.
    void tick() {
        var view = machine.view();
        if (view.revision() == cleanRevision || isProposing.get() || !isActive.getAsBoolean()) {
            return;
        }
        List<String> names =
                view.users().values().stream()
                        .filter(UserRecord::isTaggedViewer)
                        .map(UserRecord::name)
                        .toList();
        if (names.isEmpty()) {
            cleanRevision = view.revision();
            return;
        }
        isProposing.set(true);
        access.propose(
                new AccessCommand.DemoteTaggedViewers(),
                outcome -> {
                    if (outcome.isApplied()) {
                        LOG.info(
                                "Users imported from RabbitMQ are now MONITORs or CLIENTs instead of VIEWERs: {}",
                                names);
                    }
                    isProposing.set(false);
                });
    }
}
