package io.mainstay.access.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.access.api.AuthPort;
import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;
import io.mainstay.access.command.AccessCommand;
import io.mainstay.common.Result;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;

/// Applies commands as a raft group does, through their encoding.
abstract class AccessMachineFixture {

    static final Set<AuthPort> ALL = Set.of(AuthPort.values());

    long offset;

    Result<Long> apply(AccessMachine machine, AccessCommand command) {
        offset++;
        AccessCommand read =
                machine.decode(
                        AccessCommand.CODEC.levelOf(command), AccessCommand.CODEC.encode(command));
        assertThat(read).isEqualTo(command);
        Result<Long> outcome = machine.apply(offset, offset * 10, read).reply();
        machine.publish(offset);
        return outcome;
    }

    static Principal principal(
            AccessMachine machine, String name, Role role, List<String> namespaces) {
        long createdMs = machine.view().users().get(name).createdMs();
        return new Principal(name, role, namespaces, List.of(), createdMs);
    }

    static AccessMachine restored(AccessMachine machine) {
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
}
