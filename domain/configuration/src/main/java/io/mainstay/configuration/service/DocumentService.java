package io.mainstay.configuration.service;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentImportPermit;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentPermissions;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.ListenerReport;
import io.mainstay.configuration.api.NacosDefaultId;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.command.DocumentCommand.EndGray;
import io.mainstay.configuration.command.DocumentCommand.PromoteGray;
import io.mainstay.configuration.command.DocumentCommand.Publish;
import io.mainstay.configuration.command.DocumentCommand.PutTitle;
import io.mainstay.configuration.command.DocumentCommand.Remove;
import io.mainstay.configuration.command.DocumentCommand.RemoveNamespace;
import io.mainstay.configuration.command.DocumentCommand.Rollback;
import io.mainstay.configuration.command.StorageBounds;
import io.mainstay.configuration.state.DocumentMachine;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.ReadBarrier;
import io.mainstay.kernel.runtime.ReadBarrier.Freshness;
import io.mainstay.kernel.runtime.ReadBarrier.WithoutQuorum;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Implements [Documents] on this node's replica of the state machine.
final class DocumentService implements Documents, NacosDefaultIdStore {
    private static final long MAX_PENDING_BYTES = 32L << 20;

    record Cluster(PeerRpc rpc, IntFunction<String> nodeNames) {}

    /// @param listenerMemory for the estimated heap of this node's listeners
    record Policy(
            Supplier<StorageBounds> bounds,
            MemoryPool listenerMemory,
            NamespaceQuota quota,
            DocumentPermissions permissions) {}

    private final DocumentMachine machine;
    private final Cluster cluster;
    private final Policy policy;
    private final CommandWriter<Result<DocumentWrite>> writer;
    private final RaftGroup group;
    private final ReadBarrier barrier;
    private final DocumentListenerTable listeners;
    private final ListenerReporter reporter;
    private final DocumentMonitor monitor;
    private final DocumentImportPermit importPermit = new DocumentImportPermit();
    private final AtomicBoolean isProbing = new AtomicBoolean();

    DocumentService(
            RaftGroup group, DocumentMachine machine, Clock clock, Cluster cluster, Policy policy) {
        this.machine = machine;
        this.cluster = cluster;
        this.policy = policy;
        writer = new CommandWriter<>(group, MachineId.DOCUMENTS, MAX_PENDING_BYTES);
        this.group = group;
        barrier = new ReadBarrier(WithoutQuorum.SERVE_STALE, () -> group, clock);
        listeners =
                new DocumentListenerTable(machine::view, this::isInSync, policy.listenerMemory());
        reporter = new ListenerReporter(listeners, machine::view, cluster);
        monitor =
                new DocumentMonitor(
                        machine::view, listeners, () -> policy.bounds().get().maxBytes());
        machine.observe(listeners::onPublished);
    }

    @Override
    public boolean isLeader() {
        return group.status().role() == RaftGroup.Role.LEADER;
    }

    DocumentMonitor monitor() {
        return monitor;
    }

    /// Expires reads, and finds out when this node is in sync again. One thread at a time.
    void tick() {
        barrier.tick();
        if ((!isInSync() || listeners.hasDeferred()) && !isProbing.getAndSet(true)) {
            barrier.await(
                    freshness -> {
                        isProbing.set(false);
                        if (freshness == Freshness.CURRENT) {
                            listeners.onCaughtUp();
                        }
                    });
        }
    }

    @Override
    public DocumentPermissions permissions() {
        return policy.permissions();
    }

    @Override
    public DocumentImportPermit importPermit() {
        return importPermit;
    }

    @Override
    public void read(
            Executor executor, Consumer<DocumentReader> ready, Consumer<String> unavailable) {
        Freshness known = withoutWaiting();
        if (known != null) {
            serve(known, ready, unavailable);
        } else {
            barrier.awaitHandoff(
                    freshness -> executor.execute(() -> serve(freshness, ready, unavailable)));
        }
    }

    private void serve(
            Freshness freshness, Consumer<DocumentReader> ready, Consumer<String> unavailable) {
        monitor.onRead(freshness == Freshness.CURRENT);
        switch (freshness) {
            case CURRENT -> ready.accept(machine.view());
            case STALE -> ready.accept(machine.view().unconfirmed());
            case UNAVAILABLE ->
                    unavailable.accept(
                            "Documents are unavailable: this node has not caught up with its cluster; retry, or use another node");
        }
    }

    @Override
    public void publishAll(
            List<DocumentDraft> drafts,
            boolean skipConflicts,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done) {
        write(
                new Publish(
                        drafts,
                        skipConflicts,
                        author,
                        boundsFor(drafts.stream().map(DocumentDraft::key).toList())),
                done);
    }

    @Override
    public void replace(
            List<DocumentDraft> drafts,
            List<Documents.Removal> removals,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done) {
        if (removals.isEmpty()) {
            publishAll(drafts, false, author, done);
        } else {
            write(
                    new DocumentCommand.Replace(
                            drafts,
                            removals,
                            author,
                            boundsFor(drafts.stream().map(DocumentDraft::key).toList())),
                    done);
        }
    }

    @Override
    public void remove(
            DocumentKey key,
            Precondition precondition,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done) {
        write(new Remove(key, precondition, author, policy.bounds().get()), done);
    }

    @Override
    public void rollback(
            DocumentKey key,
            long revision,
            Precondition precondition,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done) {
        write(new Rollback(key, revision, precondition, author, boundsFor(List.of(key))), done);
    }

    @Override
    public void endGray(
            DocumentKey key,
            String grayName,
            long ifRevision,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done) {
        write(new EndGray(key, grayName, author, policy.bounds().get(), ifRevision), done);
    }

    @Override
    public void promoteGray(
            DocumentKey key,
            String grayName,
            Precondition precondition,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done) {
        write(new PromoteGray(key, grayName, precondition, author, policy.bounds().get()), done);
    }

    @Override
    public void putTitle(NamespaceTitle title, Consumer<Result<DocumentWrite>> done) {
        write(new PutTitle(title), done);
    }

    @Override
    public NacosDefaultId nacosDefaultId() {
        return machine.view().nacosDefaultId();
    }

    @Override
    public void recordNacosAliasUse(Consumer<Result<DocumentWrite>> done) {
        write(new DocumentCommand.RecordNacosAliasUse(), done);
    }

    @Override
    public void separateNacosDefault(
            String title,
            String description,
            boolean isConfirmed,
            Consumer<Result<DocumentWrite>> done) {
        write(new DocumentCommand.SeparateNacosDefault(title, description, isConfirmed), done);
    }

    @Override
    public void removeNamespace(String namespace, Consumer<Result<DocumentWrite>> done) {
        write(new RemoveNamespace(namespace), done);
    }

    @Override
    public DocumentListener openListener(DocumentClient client, Consumer<DocumentKey> onChange) {
        return listeners.open(client, onChange);
    }

    @Override
    public void listeners(DocumentKey key, Consumer<ListenerReport> done) {
        // Clients are compared with this node's view, which should have the latest publish.
        barrier.await(_ -> reporter.collect(key, done));
    }

    private StorageBounds boundsFor(List<DocumentKey> keys) {
        Map<String, Long> quotas = new HashMap<>();
        for (DocumentKey key : keys) {
            long limit = policy.quota().limit(key.namespace());
            if (limit != NamespaceQuota.UNLIMITED) {
                quotas.put(key.namespace(), limit);
            }
        }
        return policy.bounds().get().withQuotas(quotas);
    }

    void write(DocumentCommand command, Consumer<Result<DocumentWrite>> done) {
        Consumer<Result<DocumentWrite>> counted =
                outcome -> {
                    monitor.onWrite(outcome.isApplied());
                    done.accept(outcome);
                };
        Result.Rejected<DocumentWrite> rejected = DocumentValidator.check(command);
        if (rejected != null) {
            counted.accept(rejected);
            return;
        }
        // The other commands are small, and a bad release must be reversible on a full disk.
        boolean mayUseDiskReserve =
                !(command instanceof Publish
                        || command instanceof DocumentCommand.Replace
                        || command instanceof PutTitle);
        EncodedCommand encoded =
                EncodedCommand.of(DocumentCommand.CODEC, command, mayUseDiskReserve);
        if (encoded.bytes().remaining() > writer.maxCommandBytes()) {
            counted.accept(DocumentValidator.batchTooLarge());
            return;
        }
        writer.write(encoded, result -> counted.accept(Result.flatten(result)));
    }

    /// Returns the freshness of the local view, or `null` if a read must wait for the barrier. After one
    /// wait has failed, reads skip it for as long as this replica has no leader.
    private @Nullable Freshness withoutWaiting() {
        if (!barrier.hasCaughtUp()) {
            return null;
        }
        if (isStandalone()) {
            return Freshness.CURRENT;
        }
        if (group.isOutdated()) {
            return Freshness.UNAVAILABLE;
        }
        return barrier.hasFailed() && !group.hasLiveLeader() ? Freshness.STALE : null;
    }

    /// Whether the local view follows the leader, as far as this node knows.
    private boolean isInSync() {
        return barrier.hasCaughtUp()
                && (isStandalone() || (!barrier.hasFailed() && group.hasLiveLeader()));
    }

    private boolean isStandalone() {
        return !group.isReplicated() && cluster.rpc().transport().others().isEmpty();
    }
}
