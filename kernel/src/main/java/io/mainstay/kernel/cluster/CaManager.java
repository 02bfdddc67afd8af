package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.peer.PeerCalls;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Creates the cluster CA when it is first needed, and rotates it on request or before it expires.
/// Thread-safe.
final class CaManager {

    private static final Logger LOG = LoggerFactory.getLogger(CaManager.class);

    private final MembersMachine machine;
    private final NodeKeyManager keys;
    private final PeerCalls calls;
    private final Supplier<MemberCommandSubmitter> commands;
    private final Executor executor;
    private final AtomicBoolean rotatingCa = new AtomicBoolean();

    /// Opens this node's peer port, unless it is open.
    interface PeerPort {
        void open() throws IOException;
    }

    /// @param commands fails until the node has started
    /// @param executor runs the work that may block
    CaManager(
            MembersMachine machine,
            NodeKeyManager keys,
            PeerCalls calls,
            Supplier<MemberCommandSubmitter> commands,
            Executor executor) {
        this.machine = machine;
        this.keys = keys;
        this.calls = calls;
        this.commands = commands;
        this.executor = executor;
    }

    /// Returns the cluster CA, which is created with the first invitation.
    ///
    /// @param listener opens the peer port, once this node has a certificate of that CA
    CompletableFuture<ClusterCa> ensureCa(RaftGroups opened, PeerPort listener) {
        byte[] known = machine.members().authority();
        CompletableFuture<?> caStored;
        try {
            caStored =
                    known != null
                            ? CompletableFuture.completedFuture(null)
                            : MemberCommandSubmitter.requireSuccess(
                                    commands.get()
                                            .submit(
                                                    new MemberCommand.InitCa(
                                                            ClusterCa.create(
                                                                            opened.clusterId(),
                                                                            keys.now())
                                                                    .encode())));
        } catch (GeneralSecurityException e) {
            return CompletableFuture.failedFuture(
                    new IOException("Cannot create a certificate: " + e.getMessage(), e));
        }
        return caStored.thenApplyAsync(
                ignored -> {
                    try {
                        ClusterCa ca =
                                ClusterCa.decode(
                                        Check.present(
                                                machine.members().authority(), "no cluster CA"));
                        keys.ensureCertificate(ca, opened);
                        listener.open();
                        return ca;
                    } catch (GeneralSecurityException | IOException e) {
                        throw new CompletionException(e);
                    }
                },
                executor);
    }

    /// See [ClusterManager#rotateCa].
    CompletableFuture<Void> rotate(RaftGroups opened) {
        return new CaRotation(opened, machine, commands.get(), calls, keys::now).runOn(executor);
    }

    /// Rotates the CA before it expires, decades after bootstrap. Only the leader of `meta` does
    /// this.
    void rotateIfExpiring(RaftGroups opened) {
        if (opened.meta().status().role() == RaftGroup.Role.LEADER
                && keys.isCaExpiring()
                && !rotatingCa.getAndSet(true)) {
            rotate(opened)
                    .whenComplete(
                            (done, failure) -> {
                                rotatingCa.set(false);
                                if (failure != null) {
                                    LOG.warn(
                                            "The cluster CA expires soon and could not be rotated: {}",
                                            failure.toString());
                                }
                            });
        }
    }
}
