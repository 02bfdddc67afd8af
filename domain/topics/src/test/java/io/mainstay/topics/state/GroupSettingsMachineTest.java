package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.command.GroupSettingCommand;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

class GroupSettingsMachineTest {

    private final GroupSettingsMachine machine = new GroupSettingsMachine();

    private void set(String group, String key, @Nullable String value) {
        Map<String, @Nullable String> change = new HashMap<>();
        change.put(key, value);
        GroupSettingCommand command = new GroupSettingCommand(group, change);
        GroupSettingCommand read =
                machine.decode(
                        GroupSettingCommand.LEVEL, GroupSettingCommand.CODEC.encode(command));
        assertThat(read).isEqualTo(command);
        assertThat(machine.apply(0, 0, read).reply()).isEmpty();
        machine.publish(1);
    }

    @Test
    void subscriberIsNotifiedOfAllSettingsAndOfResetsToDefault() {
        set("a", "x", "1");
        Map<String, Map<String, String>> heard = new HashMap<>();
        machine.subscribe(heard::put);
        assertThat(heard).isEqualTo(Map.of("a", Map.of("x", "1")));

        set("b", "y", "2");
        set("a", "x", null);

        assertThat(heard).isEqualTo(Map.of("a", Map.of(), "b", Map.of("y", "2")));
        assertThat(machine.overrides("a")).isEmpty();

        GroupSettingsMachine copy = new GroupSettingsMachine();
        machine.snapshot(
                bytes -> {
                    ByteBuffer section = ByteBuffer.allocate(bytes.remaining());
                    section.put(bytes.duplicate()).flip();
                    copy.restore(machine.snapshotVersion(), section);
                });
        copy.publish(2);
        assertThat(copy.overrides("b")).isEqualTo(Map.of("y", "2"));
        assertThat(copy.digest()).isEqualTo(machine.digest());
    }
}
