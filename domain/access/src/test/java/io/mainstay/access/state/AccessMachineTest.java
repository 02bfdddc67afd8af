package io.mainstay.access.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.mainstay.access.api.AccessConflict;
import io.mainstay.access.api.AccessKey;
import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.AccessVersions;
import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.PortAuthPolicy;
import io.mainstay.access.api.Principal;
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
import io.mainstay.access.command.AccessCommand.RemoveToken;
import io.mainstay.access.command.AccessCommand.RemoveUser;
import io.mainstay.access.command.AccessCommand.UpgradeHash;
import io.mainstay.access.command.AccessFieldWriter;
import io.mainstay.access.view.AccessView;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.codec.WriteCondition.Failure;
import io.mainstay.common.codec.WriteCondition.IfAbsent;
import io.mainstay.common.codec.WriteCondition.IfPresent;
import io.mainstay.common.codec.WriteCondition.IfVersion;
import io.mainstay.kernel.runtime.EncodedCommand;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tests the state machine in isolation: its rules, its encoding, and that a restored machine
/// behaves like the original.
class AccessMachineTest {

    private long offset;

    private Result<Long> apply(AccessMachine machine, AccessCommand command) {
        offset++;
        AccessCommand read =
                machine.decode(
                        AccessCommand.CODEC.levelOf(command), AccessCommand.CODEC.encode(command));
        assertThat(read).isEqualTo(command);
        Result<Long> outcome = machine.apply(offset, offset * 10, read).reply();
        machine.publish(offset);
        return outcome;
    }

    private static Principal principal(
            AccessMachine machine, String name, Role role, List<String> namespaces) {
        long createdMs = machine.view().users().get(name).createdMs();
        return new Principal(name, role, namespaces, List.of(), createdMs);
    }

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

        // The fix that `doctor` suggests.
        apply(machine, new PutUser("old", Role.CLIENT, ""));
        apply(machine, new PutVhostUser("old", tags, "h"));
        assertThat(machine.view().users().get("old"))
                .extracting(UserRecord::role, UserRecord::tags)
                .containsExactly(Role.CLIENT, tags);
    }

    private static AccessMachine restored(AccessMachine machine) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        machine.snapshot(
                part -> {
                    byte[] copy = new byte[part.remaining()];
                    part.get(copy);
                    bytes.writeBytes(copy);
                });
        AccessMachine other = new AccessMachine();
        other.restore(machine.writtenVersion(), ByteBuffer.wrap(bytes.toByteArray()));
        other.publish(0);
        return other;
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
    void restoredMachineBehavesLikeOriginal() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            AccessMachine first = new AccessMachine();
            for (int i = 0; i < 200; i++) {
                apply(first, randomCommand(random));
            }
            AccessMachine second = restored(first);
            assertThat(second.digest()).isEqualTo(first.digest());
            assertThat(second.view()).isEqualTo(first.view());
            for (int i = 0; i < 50; i++) {
                AccessCommand command = randomCommand(random);
                long before = offset;
                Result<Long> outcome = apply(first, command);
                offset = before;
                assertThat(apply(second, command)).isEqualTo(outcome);
            }
            assertThat(second.digest()).isEqualTo(first.digest());
            boolean hasAdmin =
                    first.view().users().values().stream().anyMatch(u -> u.role() == Role.ADMIN);
            assertThat(first.view().users().isEmpty() || hasAdmin).isTrue();
            assertThat(hasAdmin || first.view().ports().closed().isEmpty()).isTrue();
            assertThat(first.view().users().values())
                    .allMatch(u -> u.role() != Role.ADMIN || u.namespaces().isEmpty());
        }
    }

    private static AccessCommand randomCommand(Random random) {
        String user = List.of("a", "b", "c", "d").get(random.nextInt(4));
        String label = List.of("x", "y").get(random.nextInt(2));
        Role role = Role.values()[random.nextInt(5)];
        return switch (random.nextInt(15)) {
            case 0, 1 ->
                    new PutUser(user, role, random.nextBoolean() ? "" : "h" + random.nextInt());
            case 2 -> new RemoveUser(user);
            case 6 -> new PutNamespaces(user, namespaces(random));
            case 7, 8 ->
                    new PutRestrictedUser(
                            user,
                            role,
                            namespaces(random),
                            random.nextBoolean() ? "" : "h" + random.nextInt());
            case 9, 10 -> new PutTaggedUser(user, tags(random), "h" + random.nextInt(3));
            case 11 -> new UpgradeHash(user, "h" + random.nextInt(3), "better");
            case 12 -> new PutMessagingUser(user, tags(random), "h" + random.nextInt(3));
            case 13 -> new ClosePorts(ports(random));
            case 14 -> new OpenPorts(ports(random));
            case 3 -> new PutToken(user, label, "d" + random.nextInt(1000));
            case 4 -> new PutPassword(user, "h" + random.nextInt());
            default -> new RemoveToken(user, label);
        };
    }

    private static Set<AuthPort> ports(Random random) {
        return Stream.of(AuthPort.values())
                .filter(_ -> random.nextBoolean())
                .collect(Collectors.toSet());
    }

    private static List<String> tags(Random random) {
        return Stream.of("administrator", "monitoring", "own")
                .filter(_ -> random.nextBoolean())
                .toList();
    }

    private static List<String> namespaces(Random random) {
        return Stream.of("team-a", "team-b", "team-c").filter(_ -> random.nextBoolean()).toList();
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

    private static final Set<AuthPort> ALL = Set.of(AuthPort.values());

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

    /// A version 4 snapshot has only the first three ports.
    private static Set<AuthPort> closedAfterVersion4(int closed, int keptOpen) {
        FieldWriter out = new AccessFieldWriter(64);
        FieldCodec.FIXED_LONG.write(out, 7L);
        out.number(0);
        out.number(closed);
        out.number(keptOpen);
        AccessMachine machine = new AccessMachine();
        machine.restore(4, out.finish());
        machine.publish(0);
        return machine.view().ports().closed();
    }

    @Test
    void fullyClosedNodeAlsoClosesNewPort() {
        assertThat(closedAfterVersion4(7, 0)).isEqualTo(ALL);
        assertThat(closedAfterVersion4(6, 1))
                .containsExactly(AuthPort.GRPC, AuthPort.HTTP, AuthPort.ZOOKEEPER);
        assertThat(closedAfterVersion4(1, 0)).containsExactly(AuthPort.EUREKA);
        assertThat(closedAfterVersion4(0, 0)).isEmpty();
    }

    /// In older formats, any user closed every port, however the user was created.
    @Test
    void portsClosedByOlderFormatsStayClosed() {
        AccessMachine fromLog = new AccessMachine();
        apply(fromLog, new PutTaggedUser("guest", List.of("administrator"), "h"));
        assertThat(fromLog.view().ports().closed()).isEqualTo(ALL);

        FieldWriter out = new AccessFieldWriter(64);
        FieldCodec.FIXED_LONG.write(out, 7L);
        out.number(1);
        out.number(Role.ADMIN.number());
        out.text("guest");
        out.text("hash");
        FieldCodec.FIXED_LONG.write(out, 10L);
        FieldCodec.FIXED_LONG.write(out, 20L);
        out.number(0);
        FieldCodec.TEXT.writeAll(out, List.of());
        FieldCodec.TEXT.writeAll(out, List.of("administrator"));
        out.number(0);
        AccessMachine fromSnapshot = new AccessMachine();
        fromSnapshot.restore(3, out.finish());
        fromSnapshot.publish(0);
        assertThat(fromSnapshot.view().ports().closed()).isEqualTo(ALL);
    }

    /// The snapshot format without tags.
    @Test
    void readsVersion2Snapshot() {
        FieldWriter out = new AccessFieldWriter(64);
        FieldCodec.FIXED_LONG.write(out, 7L);
        out.number(1);
        out.number(Role.SERVICE.number());
        out.text("shop");
        out.text("hash");
        FieldCodec.FIXED_LONG.write(out, 10L);
        FieldCodec.FIXED_LONG.write(out, 20L);
        out.number(0);
        FieldCodec.TEXT.writeAll(out, List.of("a"));
        out.number(0);
        AccessMachine machine = new AccessMachine();
        machine.restore(2, out.finish());
        machine.publish(0);
        assertThat(machine.view().users().get("shop"))
                .extracting(UserRecord::namespaces, UserRecord::tags)
                .containsExactly(List.of("a"), List.of());
        assertThat(restored(machine).view()).isEqualTo(machine.view());
    }

    /// The snapshot format without namespace restrictions.
    @Test
    void readsVersion1Snapshot() {
        FieldWriter out = new AccessFieldWriter(64);
        FieldCodec.FIXED_LONG.write(out, 7L);
        out.number(1);
        out.number(Role.ADMIN.number());
        out.text("root");
        out.text("hash");
        FieldCodec.FIXED_LONG.write(out, 10L);
        FieldCodec.FIXED_LONG.write(out, 20L);
        out.number(1);
        out.text("ci");
        out.text("digest");
        out.number(0);
        AccessMachine machine = new AccessMachine();
        machine.restore(1, out.finish());
        machine.publish(0);
        assertThat(machine.view().revision()).isEqualTo(7);
        assertThat(machine.view().tokens())
                .containsEntry("digest", principal(machine, "root", Role.ADMIN, List.of()));
        assertThat(restored(machine).view()).isEqualTo(machine.view());
    }

    @Test
    void malformedCommandFailsCheck() {
        assertThatThrownBy(
                        () ->
                                EncodedCommand.decode(
                                        AccessCommand.CODEC, 1, ByteBuffer.wrap(new byte[] {99})))
                .hasMessageContaining("tag 99");
        assertThatThrownBy(
                        () ->
                                EncodedCommand.decode(
                                        AccessCommand.CODEC,
                                        1,
                                        ByteBuffer.wrap(new byte[] {2, 127, 127, 1})))
                .hasMessageContaining("length 32639 with 1 bytes left");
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
