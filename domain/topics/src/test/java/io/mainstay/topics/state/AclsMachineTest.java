package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.command.AclCommand;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

class AclsMachineTest {

    private static final String ANN = "User:ann";
    private static final String BOB = "User:bob";
    private static final String CLIENT_HOST = "10.0.0.7";

    private static KafkaAcl topic(
            byte pattern, String name, String who, byte operation, byte permission) {
        return new KafkaAcl(
                KafkaAcl.TOPIC, pattern, name, who, KafkaAcl.ANY, operation, permission);
    }

    private static AclSet of(KafkaAcl... acls) {
        return new AclSet(List.of(acls));
    }

    @Test
    void resourceWithoutAclsIsOpen() {
        AclSet acls = of(topic(KafkaAcl.LITERAL, "orders", ANN, KafkaAcl.READ, KafkaAcl.ALLOW));

        assertThat(acls.isAllowed(BOB, CLIENT_HOST, KafkaAcl.WRITE, KafkaAcl.TOPIC, "payments"))
                .isTrue();
        assertThat(acls.isAllowed(BOB, CLIENT_HOST, KafkaAcl.READ, KafkaAcl.GROUP, "orders"))
                .isTrue();
        assertThat(acls.isAllowed(BOB, CLIENT_HOST, KafkaAcl.READ, KafkaAcl.TOPIC, "orders"))
                .isFalse();
        assertThat(acls.isAllowed(ANN, CLIENT_HOST, KafkaAcl.READ, KafkaAcl.TOPIC, "orders"))
                .isTrue();
        assertThat(acls.isAllowed(ANN, CLIENT_HOST, KafkaAcl.DESCRIBE, KafkaAcl.TOPIC, "orders"))
                .isTrue();
        assertThat(acls.isAllowed(ANN, CLIENT_HOST, KafkaAcl.WRITE, KafkaAcl.TOPIC, "orders"))
                .isFalse();
    }

    @Test
    void denyTakesPrecedenceOverAllow() {
        AclSet acls =
                of(
                        topic(
                                KafkaAcl.LITERAL,
                                "*",
                                KafkaAcl.ALL_USERS,
                                KafkaAcl.ALL,
                                KafkaAcl.ALLOW),
                        topic(KafkaAcl.PREFIXED, "pay", BOB, KafkaAcl.WRITE, KafkaAcl.DENY));

        assertThat(acls.isAllowed(BOB, CLIENT_HOST, KafkaAcl.WRITE, KafkaAcl.TOPIC, "payments"))
                .isFalse();
        assertThat(acls.isAllowed(BOB, CLIENT_HOST, KafkaAcl.READ, KafkaAcl.TOPIC, "payments"))
                .isTrue();
        assertThat(acls.isAllowed(BOB, CLIENT_HOST, KafkaAcl.WRITE, KafkaAcl.TOPIC, "orders"))
                .isTrue();
    }

    @Test
    void aclAppliesOnlyToItsHost() {
        AclSet acls =
                of(
                        new KafkaAcl(
                                KafkaAcl.TOPIC,
                                KafkaAcl.LITERAL,
                                "t",
                                ANN,
                                CLIENT_HOST,
                                KafkaAcl.READ,
                                KafkaAcl.ALLOW));

        assertThat(acls.isAllowed(ANN, CLIENT_HOST, KafkaAcl.READ, KafkaAcl.TOPIC, "t")).isTrue();
        assertThat(acls.isAllowed(ANN, "10.0.0.8", KafkaAcl.READ, KafkaAcl.TOPIC, "t")).isFalse();
    }

    @Test
    void snapshotRestoresAllAcls() {
        AclsMachine machine = new AclsMachine();
        KafkaAcl gone = topic(KafkaAcl.LITERAL, "old", ANN, KafkaAcl.READ, KafkaAcl.ALLOW);
        KafkaAcl kept = topic(KafkaAcl.PREFIXED, "t\u00e4", BOB, KafkaAcl.ALL, KafkaAcl.DENY);
        apply(machine, new AclCommand(List.of(gone, kept), List.of()));
        apply(machine, new AclCommand(List.of(), List.of(gone)));

        AclsMachine copy = new AclsMachine();
        machine.snapshot(
                bytes -> {
                    ByteBuffer section = ByteBuffer.allocate(bytes.remaining());
                    section.put(bytes.duplicate()).flip();
                    copy.restore(machine.snapshotVersion(), section);
                });
        copy.publish(2);

        assertThat(copy.view().all()).containsExactly(kept);
        assertThat(copy.digest()).isEqualTo(machine.digest());
    }

    private static void apply(AclsMachine machine, AclCommand command) {
        AclCommand read = machine.decode(AclCommand.LEVEL, AclCommand.CODEC.encode(command));
        assertThat(read).isEqualTo(command);
        assertThat(machine.apply(0, 0, read).reply()).isEmpty();
        machine.publish(1);
    }
}
