package io.mainstay.head.nacos.transport;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.NacosDefaultId;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.platform.Clock;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Maps Nacos's namespace ids to namespaces, and tracks the use of `default` as an alias of `public`;
/// see [NacosDefaultId]. Thread-safe.
public final class NacosNamespaceIds {

    private static final long RECORD_INTERVAL_MS = Duration.ofHours(1).toMillis();
    private static final long RETRY_MS = Duration.ofMinutes(1).toMillis();
    private static final long REPORT_WINDOW_MS = Duration.ofDays(1).toMillis();
    private static final List<String> ID_FIELDS =
            List.of("tenant", "namespace", "namespaceId", "customNamespaceId");

    private final Documents documents;
    private final NacosDefaultIdStore store;
    private final Clock clock;

    // Unix times on this node; 0 for never.
    private final AtomicLong recordingMs = new AtomicLong();
    private volatile long publicUsedMs;

    private volatile boolean hasUnrecordedUse;

    public NacosNamespaceIds(Documents documents, NacosDefaultIdStore store, Clock clock) {
        this.store = store;
        this.documents = documents;
        this.clock = clock;
    }

    /// Returns the namespace of an id.
    ///
    /// @param home the namespace of `public`
    public static String namespaceOf(String id, String home, NacosDefaultId defaultId) {
        if (id.isBlank() || id.equals(NacosCall.PUBLIC_NAMESPACE)) {
            return home;
        }
        return id.equals(NamespaceName.DEFAULT) ? defaultId.namespace() : id;
    }

    /// Reverses [#namespaceOf].
    public static String idOf(String namespace, String home, NacosDefaultId defaultId) {
        if (namespace.equals(home)) {
            return NacosCall.PUBLIC_NAMESPACE;
        }
        return namespace.equals(defaultId.namespace()) ? NamespaceName.DEFAULT : namespace;
    }

    public void registerCheck(HealthChecks checks) {
        checks.addNodeCheck(
                "nacos-namespace-alias",
                "Nacos clients use two namespace ids that share their documents and services",
                "Give all clients the id 'public', or create the Nacos namespace 'default' with confirm=true to separate them.",
                () -> areBothUsed() ? List.of("'default'", "'public'") : List.of());
    }

    private boolean areBothUsed() {
        NacosDefaultId defaultId = current();
        long sinceMs = clock.wallMs() - REPORT_WINDOW_MS;
        return !defaultId.isSeparate()
                && publicUsedMs > sinceMs
                && Math.max(defaultId.aliasUsedMs(), recordingMs.get()) > sinceMs;
    }

    NacosDefaultId current() {
        return store.nacosDefaultId();
    }

    /// Runs a call's handler. A call with the id `default` first waits until this node is current: it
    /// could otherwise write to `public` after another node has separated the two.
    void dispatch(NacosCall call, Runnable handler) {
        if (!namesDefault(call.fields())) {
            call.resolveNamespacesBy(this, current());
            handler.run();
            return;
        }
        documents.read(
                call,
                reader -> {
                    NacosDefaultId defaultId = reader.nacosDefaultId();
                    call.resolveNamespacesBy(this, defaultId);
                    if (call instanceof NacosGrpcCall grpc) {
                        // The client then repeats its registrations and subscriptions, in the other
                        // namespace.
                        grpc.connection()
                                .closeWhen(() -> current().isSeparate() != defaultId.isSeparate());
                    }
                    handler.run();
                },
                message -> call.fail(NacosException.unavailable(message)));
    }

    private static boolean namesDefault(NacosFields fields) {
        for (String field : ID_FIELDS) {
            if (fields.is(field, NamespaceName.DEFAULT)) {
                return true;
            }
        }
        for (NacosFields listened : fields.objects("configListenContexts")) {
            if (listened.is("tenant", NamespaceName.DEFAULT)) {
                return true;
            }
        }
        return fields.string("Listening-Configs").contains(NamespaceName.DEFAULT);
    }

    /// Notes a request whose id means the namespace `default`.
    void onDefaultNamespaceUsed(String id) {
        long nowMs = clock.wallMs();
        long lastMs = recordingMs.get();
        if (!id.equals(NamespaceName.DEFAULT)) {
            if (nowMs - publicUsedMs > RETRY_MS) {
                publicUsedMs = nowMs;
            }
        } else if (nowMs - current().aliasUsedMs() > RECORD_INTERVAL_MS
                && nowMs - lastMs > RETRY_MS
                && recordingMs.compareAndSet(lastMs, nowMs)) {
            store.recordNacosAliasUse(result -> hasUnrecordedUse = !result.isApplied());
        }
    }

    /// Whether a client of this node has used the alias, and the cluster does not know it yet.
    private boolean hasUnrecordedUse() {
        return hasUnrecordedUse && current().equals(NacosDefaultId.UNUSED);
    }

    /// Retries recording a use, as after a failover. Call it periodically.
    public void tick() {
        if (hasUnrecordedUse()) {
            onDefaultNamespaceUsed(NamespaceName.DEFAULT);
        }
    }
}
