package io.mainstay.access.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.Role;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.access.command.AccessCommand.ClosePorts;
import io.mainstay.access.command.AccessCommand.OpenPorts;
import io.mainstay.access.command.AccessCommand.PutMessagingUser;
import io.mainstay.access.command.AccessCommand.PutNamespaces;
import io.mainstay.access.command.AccessCommand.PutPassword;
import io.mainstay.access.command.AccessCommand.PutRestrictedUser;
import io.mainstay.access.command.AccessCommand.PutTaggedUser;
import io.mainstay.access.command.AccessCommand.PutToken;
import io.mainstay.access.command.AccessCommand.PutUser;
import io.mainstay.access.command.AccessCommand.RemoveToken;
import io.mainstay.access.command.AccessCommand.RemoveUser;
import io.mainstay.access.command.AccessCommand.UpgradeHash;
import io.mainstay.access.command.AccessFieldWriter;
import io.mainstay.access.view.UserRecord;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.runtime.EncodedCommand;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Tests that older formats are read, and that a restored machine behaves like the original.
class AccessFormatsTest extends AccessMachineFixture {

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
}
