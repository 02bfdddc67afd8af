package io.mainstay.configuration.service;

import io.mainstay.access.api.Quota;
import io.mainstay.common.Check;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.configuration.api.DocumentPermissions;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.GitSource;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.command.StorageBounds;
import io.mainstay.configuration.git.GitMirror;
import io.mainstay.configuration.git.GitSettings;
import io.mainstay.configuration.state.DocumentMachine;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Plugs configuration documents into a node. They are stored in the first services group, which every
/// node hosts.
public final class ConfigurationDomain implements Domain {
    private static final int GROUP = GroupKind.SERVICES.id(1);

    private static final Setting MAX_BYTES =
            Setting.number(
                    "documents.max-bytes",
                    "0",
                    "bytes",
                    0,
                    1L << 40,
                    "Max size of the current versions of all documents, counted as their content plus about 700 bytes each. Above it, writes that add data are rejected. 0 means no limit of its own. All stored state shares memory.state-bytes.");
    private static final Setting HISTORY_BYTES =
            Setting.number(
                    "documents.history-bytes",
                    "0",
                    "bytes",
                    0,
                    1L << 40,
                    "Max size of the past versions of all documents. Above it, those that were replaced first are dropped. 0 means a sixteenth of the smallest heap.");
    private static final Setting HISTORY_VERSIONS =
            Setting.number(
                    "documents.history-versions",
                    "100",
                    "",
                    1,
                    1_000,
                    "Max past versions of one document.");
    private static final Setting APPLICATION_GROUPS =
            Setting.of(
                    Setting.Type.LIST,
                    "documents.application-groups",
                    "",
                    "Groups whose documents the role SERVICE may publish and remove, besides Dubbo's metadata; * for all groups.");

    private final DocumentMachine machine = new DocumentMachine();
    private final DomainContext context;
    private @Nullable DocumentService service;
    private @Nullable GitMirror gitMirror;

    private ConfigurationDomain(DomainContext context) {
        this.context = context;
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return Stream.concat(
                                Stream.of(
                                        MAX_BYTES,
                                        HISTORY_BYTES,
                                        HISTORY_VERSIONS,
                                        APPLICATION_GROUPS),
                                GitSettings.ALL.stream())
                        .toList();
            }

            @Override
            public List<SettingViolation> check(SettingValues values) {
                return new GitSettings(values).check();
            }

            @Override
            public Domain open(DomainContext context) {
                return new ConfigurationDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "configuration";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return group.id() == GROUP ? List.of(machine) : List.of();
    }

    @Override
    public void start(RaftGroups groups) {
        NodeServices services = context.services();
        var cluster = new DocumentService.Cluster(services.get(PeerRpc.class), this::nodeName);
        service =
                new DocumentService(
                        groups.group(GROUP),
                        machine,
                        context.platform().clock(),
                        cluster,
                        policy());
        service.tick();
        service.monitor().registerCheck(services.get(HealthChecks.class));
        services.get(ServiceRuntime.class).every(ServiceRuntime.TICK, service::tick);
        services.register(Documents.class, service);
        services.register(NacosDefaultIdStore.class, service);
        reconfigure(context.settings());
    }

    /// Starts the Git mirror, unless one is running.
    @Override
    public synchronized List<String> reconfigure(SettingValues values) {
        GitSettings git = new GitSettings(values);
        if (gitMirror != null || !git.isEnabled()) {
            return List.of();
        }
        NodeServices services = context.services();
        gitMirror = new GitMirror(git, service(), context.platform(), services);
        gitMirror.registerCheck(services.get(HealthChecks.class));
        services.get(ServiceRuntime.class).every(GitMirror.TICK, gitMirror::tick);
        services.register(GitSource.class, gitMirror);
        return GitSettings.ALL.stream().map(Setting::key).toList();
    }

    private DocumentService.Policy policy() {
        SettingValues values = context.settings();
        MemoryTree memory = context.services().get(MemoryTree.class);
        var configured =
                new StorageBounds(
                        values.number(MAX_BYTES.key()),
                        values.number(HISTORY_BYTES.key()),
                        values.intValue(HISTORY_VERSIONS.key()),
                        Map.of());
        return new DocumentService.Policy(
                new DocumentMemory(memory, machine::view, configured)::bounds,
                memory.pool(PoolKind.DOCUMENT_LISTENERS),
                context.services()
                        .get(NamespaceQuota.Lookup.class)
                        .of(Quota.DOCUMENTS.externalName()),
                new DocumentPermissions(values.list(APPLICATION_GROUPS.key())));
    }

    private String nodeName(int node) {
        var member = context.services().get(ClusterManager.class).members().byNode().get(node);
        return member == null ? "node " + node : member.name();
    }

    /// Skips the lost revisions, so that none matches another version in a compare-and-set. Listeners get
    /// the backup's content: Nacos's compare its MD5, Apollo's any other notification id, and streaming
    /// clients the cluster id.
    @Override
    public void afterRestore() throws IOException {
        write(
                new DocumentCommand.SkipRevisions(),
                "advance the revision of documents after the restore");
    }

    @Override
    public void afterBootstrap() throws IOException {
        if (context.placement().isEnabled(Feature.SEPARATE_NACOS_DEFAULT)) {
            write(
                    new DocumentCommand.ReserveNacosDefault(),
                    "separate the Nacos namespace 'default' from 'public'");
        }
    }

    private void write(DocumentCommand command, String purpose) throws IOException {
        CompletableFuture<Result<DocumentWrite>> outcome = new CompletableFuture<>();
        service().write(command, outcome::complete);
        if (!outcome.join().isApplied()) {
            throw new IOException("cannot " + purpose + ": " + outcome.join());
        }
    }

    @Override
    public Map<String, Object> overview() {
        return Map.of(
                "documents",
                machine.view().counts().values().stream().mapToLong(Integer::longValue).sum());
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        service().monitor().registerMetrics(meters);
    }

    private DocumentService service() {
        return Check.present(service, "The configuration domain is not started");
    }

    @Override
    public synchronized void close() {
        // The service runtime stops the periodic tasks.
        if (gitMirror != null) {
            gitMirror.close();
        }
    }
}
