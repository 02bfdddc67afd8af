package io.mainstay.access.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.mainstay.access.api.AccessConflict;
import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AccessVersions;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Role;
import io.mainstay.access.api.UserInfo;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.command.AccessCommand.ClosePorts;
import io.mainstay.access.command.AccessCommand.CreateOrUpdateNamespace;
import io.mainstay.access.command.AccessCommand.OpenPorts;
import io.mainstay.access.command.AccessCommand.PutHome;
import io.mainstay.access.command.AccessCommand.PutMessagingUser;
import io.mainstay.access.command.AccessCommand.PutNamespaces;
import io.mainstay.access.command.AccessCommand.PutPassword;
import io.mainstay.access.command.AccessCommand.PutRestrictedUser;
import io.mainstay.access.command.AccessCommand.PutTaggedUser;
import io.mainstay.access.command.AccessCommand.PutToken;
import io.mainstay.access.command.AccessCommand.PutUser;
import io.mainstay.access.command.AccessCommand.PutUserWithHome;
import io.mainstay.access.command.AccessCommand.PutVhostUser;
import io.mainstay.access.command.AccessCommand.RemoveNamespace;
import io.mainstay.access.command.AccessCommand.RemoveUser;
import io.mainstay.access.command.AccessCommand.UpgradeHash;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.codec.WriteCondition.Failure;
import io.mainstay.common.codec.WriteCondition.IfAbsent;
import io.mainstay.common.codec.WriteCondition.IfPresent;
import io.mainstay.common.codec.WriteCondition.IfVersion;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tests the rules of the state machine in isolation.
class AccessMachineTest extends AccessMachineFixture {

    @Test
    void homeSurvivesOtherChangesAndKeepsItsNamespace() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        apply(machine, new PutRestrictedUser("bound", Role.SERVICE, List.of("a"), "h"));
        assertThat(machine.view().users().get("bound").home()).isEqualTo("default");
        assertThat(machine.writtenVersion()).isEqualTo(5);

        apply(machine, new PutUserWithHome("shop", Role.SERVICE, List.of("a"), "a", "h"));
        apply(machine, new PutPassword("shop", "h2"));
        apply(machine, new PutUser("shop", Role.OPERATOR, ""));
        apply(machine, new PutNamespaces("shop", List.of("a", "b")));
        assertThat(machine.view().users().get("shop").principal().home()).isEqualTo("a");
        assertThat(apply(machine, new RemoveNamespace("a"))).isInstanceOf(Result.Rejected.class);

        apply(machine, new PutHome("shop", "default"));
        assertThat(apply(machine, new RemoveNamespace("a"))).isInstanceOf(Result.Applied.class);
        assertThat(machine.view().namespaces()).isEmpty();
    }

    @Test
    void quotasAreChangedOneByOne() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new CreateOrUpdateNamespace("a", Map.of(Quota.TOPICS, 1L, Quota.JOBS, 2L)));
        apply(
                machine,
                new CreateOrUpdateNamespace(
                        "a", Map.of(Quota.JOBS, Quota.UNLIMITED, Quota.LOCKS, 0L)));
        assertThat(machine.view().namespaces().get("a"))
                .isEqualTo(Map.of(Quota.TOPICS, 1L, Quota.LOCKS, 0L));
    }

    @Test
    void onlyNewManagementUsersAreConfinedToTheirVhosts() {
        AccessMachine machine = new AccessMachine();
        List<String> tags = List.of("management");
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        apply(machine, new PutMessagingUser("old", tags, "h"));
        apply(machine, new PutVhostUser("old", tags, "h"));
        apply(machine, new PutVhostUser("new", tags, "h"));
        assertThat(restored(machine).view().users().values())
                .extracting(user -> user + " " + user.tags())
                .containsExactly(
                        "new CLIENT [management]", "old VIEWER [management]", "root ADMIN []");

        // A change of role drops the tags, so they must be put again.
        apply(machine, new PutUser("old", Role.CLIENT, ""));
        apply(machine, new PutVhostUser("old", tags, "h"));
        assertThat(machine.view().users().get("old"))
                .extracting(UserRecord::role, UserRecord::tags)
                .containsExactly(Role.CLIENT, tags);
    }

    @Test
    void viewersWithTagsAreDemotedAndKeepEverythingElse() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        apply(machine, new PutUser("viewer", Role.VIEWER, "h"));
        apply(machine, new PutMessagingUser("probe", List.of("management", "monitoring"), "h"));
        apply(machine, new PutMessagingUser("team", List.of("policymaker"), "h"));
        apply(machine, new PutToken("probe", "scrape", "digest"));

        apply(machine, new AccessCommand.DemoteTaggedViewers());

        assertThat(machine.view().users().values())
                .extracting(user -> user + " " + user.tags())
                .containsExactly(
                        "probe MONITOR [management, monitoring]",
                        "root ADMIN []",
                        "team CLIENT [policymaker]",
                        "viewer VIEWER []");
        assertThat(machine.view().tokens().get("digest").role()).isEqualTo(Role.MONITOR);
    }

    @Test
    void firstUserMustBeAdminAndLastAdminIsRemovedLast() {
        AccessMachine machine = new AccessMachine();
        assertThat(apply(machine, new PutUser("app", Role.SERVICE, "h")))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        r -> assertThat(r.reason()).isEqualTo(AccessConflict.LAST_ADMIN));
        assertThat(apply(machine, new PutUser("root", Role.ADMIN, "h")))
                .isInstanceOf(Result.Applied.class);
        assertThat(apply(machine, new PutUser("app", Role.SERVICE, "h")))
                .isInstanceOf(Result.Applied.class);
        assertThat(apply(machine, new PutUser("root", Role.VIEWER, "")))
                .isInstanceOf(Result.Rejected.class);
        assertThat(apply(machine, new RemoveUser("root"))).isInstanceOf(Result.Rejected.class);
        assertThat(apply(machine, new RemoveUser("app"))).isInstanceOf(Result.Applied.class);
        assertThat(apply(machine, new RemoveUser("root"))).isInstanceOf(Result.Applied.class);
        assertThat(machine.view().users()).isEmpty();
    }

    @Test
    void roleChangeKeepsPasswordAndTokensAndRequiresExistingUser() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        apply(machine, new PutUser("ann", Role.VIEWER, "hash"));
        apply(machine, new PutToken("ann", "ci", "d1"));
        assertThat(apply(machine, new PutUser("ann", Role.OPERATOR, "")))
                .isInstanceOf(Result.Applied.class);
        assertThat(machine.view().users().get("ann"))
                .isNotNull()
                .extracting(UserRecord::passwordHash)
                .isEqualTo("hash");
        assertThat(machine.view().tokens())
                .containsEntry("d1", principal(machine, "ann", Role.OPERATOR, List.of()));
        assertThat(apply(machine, new PutUser("bob", Role.VIEWER, "")))
                .isEqualTo(AccessMachine.NOT_FOUND);
        apply(machine, new RemoveUser("ann"));
        assertThat(machine.view().tokens()).isEmpty();
    }

    @Test
    void passwordChangeKeepsRoleAndRequiresExistingUser() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        apply(machine, new PutUser("ann", Role.VIEWER, "hash"));
        assertThat(apply(machine, new PutPassword("ann", "other")))
                .isInstanceOf(Result.Applied.class);
        assertThat(machine.view().users().get("ann"))
                .extracting(UserRecord::role, UserRecord::passwordHash)
                .containsExactly(Role.VIEWER, "other");
        assertThat(apply(machine, new PutPassword("bob", "x"))).isEqualTo(AccessMachine.NOT_FOUND);
    }

    @Test
    void tokensPerUserAreLimited() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        for (int i = 0; i < AccessLimits.MAX_TOKENS_PER_USER; i++) {
            assertThat(apply(machine, new PutToken("root", "t" + i, "d" + i)))
                    .isInstanceOf(Result.Applied.class);
        }
        assertThat(apply(machine, new PutToken("root", "more", "d")))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        r -> assertThat(r.reason()).isEqualTo(Result.Kind.LIMIT));
        assertThat(apply(machine, new PutToken("root", "t0", "new")))
                .isInstanceOf(Result.Applied.class);
    }

    @Test
    void namespaceRestrictionLastsUntilChangedOrUserBecomesAdmin() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        assertThat(
                        apply(
                                machine,
                                new PutRestrictedUser(
                                        "shop", Role.SERVICE, List.of("a", "b"), "h")))
                .isInstanceOf(Result.Applied.class);
        apply(machine, new PutToken("shop", "ci", "d1"));
        apply(machine, new PutUser("shop", Role.OPERATOR, "other"));
        apply(machine, new PutPassword("shop", "third"));
        assertThat(machine.view().tokens())
                .containsEntry("d1", principal(machine, "shop", Role.OPERATOR, List.of("a", "b")));
        assertThat(apply(machine, new PutNamespaces("shop", List.of("c"))))
                .isInstanceOf(Result.Applied.class);
        assertThat(machine.view().tokens())
                .containsEntry("d1", principal(machine, "shop", Role.OPERATOR, List.of("c")));
        assertThat(apply(machine, new PutNamespaces("nobody", List.of())))
                .isEqualTo(AccessMachine.NOT_FOUND);
        apply(machine, new PutUser("shop", Role.ADMIN, ""));
        assertThat(machine.view().tokens())
                .containsEntry("d1", principal(machine, "shop", Role.ADMIN, List.of()));
    }

    @Test
    void adminCannotBeRestrictedToNamespaces() {
        AccessMachine machine = new AccessMachine();
        assertThat(apply(machine, new PutRestrictedUser("root", Role.ADMIN, List.of("a"), "h")))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        r -> assertThat(r.reason()).isEqualTo(Result.Kind.INVALID));
        apply(machine, new PutRestrictedUser("root", Role.ADMIN, List.of(), "h"));
        assertThat(apply(machine, new PutNamespaces("root", List.of("a"))))
                .isInstanceOf(Result.Rejected.class);
        assertThat(apply(machine, new PutNamespaces("root", List.of())))
                .isInstanceOf(Result.Applied.class);
    }

    @Test
    void tagsDetermineRoleAndAreDroppedOnRoleChange() {
        AccessMachine machine = new AccessMachine();
        assertThat(apply(machine, new PutTaggedUser("app", List.of(), "h")))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        r -> assertThat(r.reason()).isEqualTo(AccessConflict.LAST_ADMIN));
        apply(machine, new PutTaggedUser("root", List.of("administrator", "own"), "h"));
        apply(machine, new PutTaggedUser("mon", List.of("monitoring"), "h"));
        apply(machine, new PutTaggedUser("app", List.of(), "h"));
        assertThat(machine.view().users().values())
                .extracting(UserRecord::name, UserRecord::role, UserRecord::tags)
                .containsExactly(
                        tuple("app", Role.CLIENT, List.of()),
                        tuple("mon", Role.VIEWER, List.of()),
                        tuple("root", Role.ADMIN, List.of("administrator", "own")));
        assertThat(apply(machine, new PutTaggedUser("root", List.of("own"), "h")))
                .isInstanceOf(Result.Rejected.class);
        apply(machine, new PutUser("app", Role.ADMIN, ""));
        apply(machine, new PutUser("root", Role.VIEWER, ""));
        assertThat(machine.view().users().get("root"))
                .extracting(UserRecord::role, UserRecord::tags)
                .containsExactly(Role.VIEWER, List.of());
    }

    @Test
    void roleMatchingTagsIsKeptWithItsNamespaces() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        apply(machine, new PutRestrictedUser("shop", Role.SERVICE, List.of("a"), "h"));
        apply(machine, new PutUser("ops", Role.OPERATOR, "h"));
        apply(machine, new PutTaggedUser("shop", List.of(), "h2"));
        apply(machine, new PutTaggedUser("ops", List.of("policymaker", "monitoring"), "h2"));
        assertThat(machine.view().users().get("shop"))
                .extracting(UserRecord::role, UserRecord::namespaces, UserRecord::passwordHash)
                .containsExactly(Role.SERVICE, List.of("a"), "h2");
        assertThat(machine.view().users().get("ops"))
                .extracting(UserRecord::role, UserRecord::passwordHash)
                .containsExactly(Role.OPERATOR, "h2");
    }

    @Test
    void hashUpgradeReplacesOnlyExpectedHash() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutTaggedUser("root", List.of("administrator"), "old"));
        apply(machine, new PutPassword("root", "changed"));
        assertThat(apply(machine, new UpgradeHash("root", "old", "better")))
                .isEqualTo(AccessMachine.NOT_FOUND);
        assertThat(apply(machine, new UpgradeHash("root", "changed", "better")))
                .isInstanceOf(Result.Applied.class);
        assertThat(machine.view().users().get("root"))
                .extracting(UserRecord::passwordHash)
                .isEqualTo("better");
    }

    @Test
    void messagingUsersCloseNoOtherPort() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutMessagingUser("guest", List.of("administrator"), "h"));
        apply(machine, new PutMessagingUser("shop", List.of(), "h"));
        apply(machine, new PutUser("cart", Role.CLIENT, "h"));
        assertThat(machine.view().ports()).isEqualTo(PortAuthPolicy.OPEN);
        apply(machine, new PutUser("orders", Role.SERVICE, "h"));
        assertThat(machine.view().ports().closed()).isEqualTo(ALL);
    }

    @Test
    void portsOpenedByNameStayOpenWhenUsersAreCreated() {
        AccessMachine machine = new AccessMachine();
        assertThat(apply(machine, new ClosePorts(ALL)))
                .isInstanceOfSatisfying(
                        Result.Rejected.class,
                        r -> assertThat(r.reason()).isEqualTo(Result.Kind.INVALID));
        apply(machine, new OpenPorts(Set.of(AuthPort.EUREKA)));
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        assertThat(machine.view().ports().closed())
                .containsExactly(AuthPort.GRPC, AuthPort.HTTP, AuthPort.ZOOKEEPER);
        apply(machine, new ClosePorts(Set.of(AuthPort.EUREKA)));
        apply(machine, new OpenPorts(Set.of(AuthPort.HTTP)));
        apply(machine, new PutUser("ann", Role.VIEWER, "h"));
        assertThat(machine.view().ports().closed())
                .containsExactly(AuthPort.EUREKA, AuthPort.GRPC, AuthPort.ZOOKEEPER);
        apply(machine, new RemoveUser("ann"));
        apply(machine, new RemoveUser("root"));
        assertThat(machine.view().ports().closed()).isEmpty();
    }

    @Test
    void networkRulesSurviveASnapshotAndKeepTheirNamespace() {
        AccessMachine machine = new AccessMachine();
        NetworkRule rule =
                new NetworkRule(ClientProtocol.KAFKA, "10.1.0.0/16", Role.SERVICE, "team-a");
        AccessCommand put = new AccessCommand.PutNetworkRules(List.of(rule));
        assertThat(apply(machine, put)).isInstanceOf(Result.Rejected.class);
        apply(machine, new AccessCommand.CreateOrUpdateNamespace("team-a", Map.of()));
        apply(machine, put);
        apply(machine, put);

        assertThat(restored(machine).view().rules().all()).containsExactly(rule);
        List<ClientProtocol> kafka = List.of(ClientProtocol.KAFKA);
        for (AccessCommand rejected :
                List.of(
                        new AccessCommand.RemoveNamespace("team-a"),
                        new AccessCommand.RemoveNetworkRules(kafka, List.of("10.2.0.0/16")),
                        new AccessCommand.PutNetworkRules(
                                List.of(
                                        new NetworkRule(
                                                ClientProtocol.HTTP,
                                                "10.1.0.0/16",
                                                Role.ADMIN,
                                                "default"))))) {
            assertThat(apply(machine, rejected)).isInstanceOf(Result.Rejected.class);
        }

        apply(machine, new AccessCommand.RemoveNetworkRules(kafka, List.of()));
        assertThat(machine.view().rules().all()).isEmpty();
        assertThat(machine.writtenVersion()).isLessThan(machine.snapshotVersion());
    }

    @Test
    void accessKeyBelongsToOneUserAndIsRemovedWithIt() {
        AccessMachine machine = new AccessMachine();
        var put = new AccessCommand.PutAccessKey("key", "shop", "hidden-secret");
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        assertThat(apply(machine, put)).isEqualTo(AccessMachine.NOT_FOUND);
        apply(machine, new PutUser("shop", Role.SERVICE, "h"));
        apply(machine, put);
        assertThat(apply(machine, new AccessCommand.PutAccessKey("key", "root", "other")))
                .isInstanceOf(Result.Rejected.class);
        assertThat(restored(machine).view().accessKeys())
                .containsOnlyKeys("key")
                .isEqualTo(machine.view().accessKeys());
        assertThat(put + " " + machine.view()).doesNotContain("hidden-secret");

        apply(machine, new RemoveUser("shop"));
        apply(machine, new PutUser("shop", Role.SERVICE, "h"));
        assertThat(machine.view().accessKeys()).isEmpty();
        assertThat(machine.writtenVersion()).isEqualTo(5);
    }

    private Result.@Nullable Reason applyIf(
            AccessMachine machine, WriteCondition condition, AccessCommand.Put put) {
        return apply(machine, new AccessCommand.Conditional(condition, put))
                        instanceof Result.Rejected<Long> rejected
                ? rejected.reason()
                : null;
    }

    @Test
    void conditionalPutCreatesOnceAndUpdatesOnlyWhatExists() {
        AccessMachine machine = new AccessMachine();
        for (AccessCommand.Put put :
                List.of(
                        new PutUser("root", Role.ADMIN, "h"),
                        new AccessCommand.PutToken("root", "ci", "d"),
                        new AccessCommand.PutAccessKey("key", "root", "secret"),
                        new CreateOrUpdateNamespace("a", Map.of()))) {
            assertThat(applyIf(machine, new IfPresent(), put)).isEqualTo(Failure.CHANGED);
            assertThat(applyIf(machine, new IfAbsent(), put)).isNull();
            assertThat(applyIf(machine, new IfAbsent(), put)).isEqualTo(Failure.EXISTS);
            assertThat(applyIf(machine, new IfPresent(), put)).isNull();
        }
        assertThat(
                        applyIf(
                                machine,
                                new IfAbsent(),
                                new CreateOrUpdateNamespace("default", Map.of())))
                .isEqualTo(Failure.EXISTS);
    }

    @Test
    void conditionalPutOfAChangedUserIsRejected() {
        AccessMachine machine = new AccessMachine();
        apply(machine, new PutUser("root", Role.ADMIN, "h"));
        apply(machine, new PutUser("ann", Role.VIEWER, "h"));
        WriteCondition read =
                new IfVersion(
                        AccessVersions.of(
                                AccessView.toUserInfo(machine.view().users().get("ann"))));

        assertThat(applyIf(machine, read, new PutNamespaces("ann", List.of("a")))).isNull();
        assertThat(applyIf(machine, read, new PutHome("ann", "b"))).isEqualTo(Failure.CHANGED);
        assertThat(machine.view().users().get("ann").home()).isEqualTo("default");
    }

    /// A replay of the log must compute the versions that its commands carry.
    @Test
    void versionsNeverChange() {
        UserInfo user =
                new UserInfo("ann", Role.VIEWER, List.of("a"), List.of(), List.of(), 1, 2, "a");
        assertThat(
                        List.of(
                                AccessVersions.of(user),
                                AccessVersions.of(new AccessKey("key", "ann", "secret", 2)),
                                AccessVersions.ofNamespace(
                                        Map.of(Quota.JOBS, 1L, Quota.TOPICS, 2L))))
                .containsExactly(
                        -3213842511648679903L, -2052591392140335837L, 2241951540927196456L);
    }
}
