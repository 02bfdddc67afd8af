package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.api.AclPattern;
import io.mainstay.topics.api.AclSet;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicCopy;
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
        apply(machine, AclCommand.change(List.of(gone, kept), List.of(), false));
        apply(machine, AclCommand.change(List.of(), List.of(gone), true));

        AclsMachine copy = new AclsMachine();
        machine.snapshot(
                bytes -> {
                    ByteBuffer section = ByteBuffer.allocate(bytes.remaining());
                    section.put(bytes.duplicate()).flip();
                    copy.restore(machine.snapshotVersion(), section);
                });
        copy.publish(2);

        assertThat(copy.view().all()).containsExactly(kept);
        assertThat(copy.view().closed()).containsExactly(AclPattern.of(gone));
        assertThat(copy.digest()).isEqualTo(machine.digest());
    }

    private static boolean mayRead(AclSet acls, String user, String topic) {
        return acls.isAllowed(user, CLIENT_HOST, KafkaAcl.READ, KafkaAcl.TOPIC, topic);
    }

    @Test
    void resourceThatLostItsLastAllowStaysClosedUntilItIsOpened() {
        AclsMachine machine = new AclsMachine();
        KafkaAcl allow = topic(KafkaAcl.PREFIXED, "card", ANN, KafkaAcl.READ, KafkaAcl.ALLOW);
        KafkaAcl deny = topic(KafkaAcl.LITERAL, "news", BOB, KafkaAcl.READ, KafkaAcl.DENY);
        apply(machine, AclCommand.change(List.of(allow, deny), List.of(), false));

        apply(machine, AclCommand.change(List.of(), List.of(allow, deny), true));

        assertThat(mayRead(machine.view(), ANN, "cards")).isFalse();
        assertThat(mayRead(machine.view(), BOB, "news")).isTrue();
        assertThat(machine.view().isProtected("cards")).isTrue();

        apply(machine, AclCommand.open(List.of(AclPattern.of(allow))));

        assertThat(machine.view().isEmpty()).isTrue();
        assertThat(machine.apply(0, 0, AclCommand.open(List.of(AclPattern.of(allow)))).reply())
                .isNotEmpty();
    }

    @Test
    void removalThatAnEarlierReleaseWroteOpensTheResource() {
        AclsMachine machine = new AclsMachine();
        KafkaAcl allow = topic(KafkaAcl.LITERAL, "cards", ANN, KafkaAcl.READ, KafkaAcl.ALLOW);
        apply(machine, AclCommand.change(List.of(allow), List.of(), false));

        apply(machine, AclCommand.change(List.of(), List.of(allow), false));

        assertThat(machine.view().isEmpty()).isTrue();
        assertThat(machine.writtenVersion()).isEqualTo(1);
    }

    @Test
    void copiesAreAsProtectedAsTheirSourcesUnlessTheyAreGrantedApart() {
        List<TopicCopy> copies =
                List.of(
                        new TopicCopy("dead", 1, "cards"),
                        new TopicCopy("deader", 2, "dead"),
                        new TopicCopy("dead", 1, "deader"));
        KafkaAcl everything =
                topic(KafkaAcl.LITERAL, "*", KafkaAcl.ALL_USERS, KafkaAcl.ALL, KafkaAcl.ALLOW);
        KafkaAcl notBob = topic(KafkaAcl.LITERAL, "cards", BOB, KafkaAcl.READ, KafkaAcl.DENY);
        KafkaAcl deadLetters = topic(KafkaAcl.LITERAL, "dead", BOB, KafkaAcl.READ, KafkaAcl.ALLOW);

        AclSet denying = new AclSet(List.of(everything, notBob), List.of(), copies);
        AclSet granting = new AclSet(List.of(everything, notBob, deadLetters), List.of(), copies);

        for (String topic : List.of("dead", "deader")) {
            assertThat(mayRead(denying, ANN, topic)).isTrue();
            assertThat(mayRead(denying, BOB, topic)).isFalse();
            assertThat(mayRead(granting, BOB, topic)).isTrue();
        }
    }

    @Test
    void aclsOfAGroupProtectTheTopicsWithItsData() {
        AclSet acls =
                of(
                        new KafkaAcl(
                                KafkaAcl.GROUP,
                                KafkaAcl.LITERAL,
                                "shop%billing",
                                ANN,
                                KafkaAcl.ANY,
                                KafkaAcl.READ,
                                KafkaAcl.ALLOW));

        assertThat(mayRead(acls, ANN, ".DLQ.shop.billing")).isTrue();
        assertThat(mayRead(acls, BOB, ".DLQ.shop.billing")).isFalse();
        assertThat(mayRead(acls, BOB, ".RETRY.shop.billing")).isFalse();
        assertThat(mayRead(acls, BOB, "__consumer_offsets")).isFalse();
        assertThat(mayRead(acls, BOB, ".DLQ.other")).isTrue();
    }

    private static void apply(AclsMachine machine, AclCommand command) {
        AclCommand read = machine.decode(AclCommand.LEVEL, AclCommand.CODEC.encode(command));
        assertThat(read).isEqualTo(command);
        assertThat(machine.apply(0, 0, read).reply()).isEmpty();
        machine.publish(1);
    }
}
