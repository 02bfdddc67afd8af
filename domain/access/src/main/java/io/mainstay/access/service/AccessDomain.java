package io.mainstay.access.service;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.api.LoginTokens;
import io.mainstay.access.api.Quota;
import io.mainstay.access.state.AccessMachine;
import io.mainstay.access.state.LoginMachine;
import io.mainstay.access.state.SigningKeyMachine;
import io.mainstay.common.KnownNamespaces;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.runtime.ServiceRuntime;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// Plugs users and roles into the node. Their state is stored in the `meta` raft group.
public final class AccessDomain implements Domain {

    private final AccessMachine machine = new AccessMachine();
    private final SigningKeyMachine signingKey = new SigningKeyMachine();
    private final LoginMachine logins = new LoginMachine();
    private final DomainContext context;
    private @Nullable LoginStore loginStore;

    private AccessDomain(DomainContext context) {
        this.context = context;
    }

    public static DomainFactory factory() {
        return AccessDomain::new;
    }

    @Override
    public String name() {
        return "access";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return group.kind() == GroupKind.META ? List.of(machine, signingKey, logins) : List.of();
    }

    @Override
    public void start(RaftGroups groups) {
        LoginStore store =
                new LoginStore(
                        logins,
                        machine,
                        groups.meta(),
                        context.placement(),
                        context.platform().clock());
        loginStore = store;
        store.serve(
                context.services(),
                context.services().get(ServiceRuntime.class),
                groups::clusterId);
        context.services()
                .register(
                        LoginTokens.class, new LoginTokenSigner(groups.meta(), store, signingKey));
        AccessService access =
                AccessService.open(
                        context.platform(),
                        groups.meta(),
                        machine,
                        context.placement(),
                        () -> !logins.view().mappings().isEmpty());
        context.platform()
                .memory()
                .store(StoreKind.ACCESS)
                .alsoMeasureWith(() -> machine.heapBytes() + logins.heapBytes());
        context.services().register(AccessControl.class, access);
        var viewers =
                new TaggedViewerReconciler(
                        machine,
                        access,
                        () ->
                                groups.meta().status().role() == RaftGroup.Role.LEADER
                                        && context.placement().isEnabled(Feature.MONITOR_ROLE));
        context.services().get(ServiceRuntime.class).every(ServiceRuntime.TICK, viewers::tick);
        context.services().register(KnownNamespaces.class, access::hasNamespace);
        context.services().register(AccessKeys.class, new AccessKeyService(machine, access));
        context.services()
                .register(
                        NamespaceQuota.Lookup.class,
                        kind -> quota(context.services().get(AccessControl.class), kind));
    }

    /// Users, passwords, tokens, keys and role mappings are those of the backup, so a later revocation is lost. Versions
    /// are hashes of the content, and login tokens expire by the clock. Sessions end, because nobody could repeat a lost sign-out.
    @Override
    public void afterRestore() throws IOException, InterruptedException {
        Objects.requireNonNull(loginStore).removeAllLogins();
    }

    @Override
    public void close() {
        // The service has no threads of its own.
    }

    private static NamespaceQuota quota(AccessControl access, String kind) {
        Quota quota = Quota.valueOf(kind.toUpperCase(Locale.ROOT).replace('-', '_'));
        return new NamespaceQuota() {
            @Override
            public long limit(String namespace) {
                return access.quota(namespace, quota);
            }

            @Override
            public String exceededMessage(String namespace) {
                return quota.exceededMessage(namespace, limit(namespace));
            }
        };
    }
}
