package io.mainstay.topics.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.memory.HeapSize;
import io.mainstay.common.memory.NamespaceBytes;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.command.GroupSettingCommand;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/// Stores the settings of consumer groups and share groups in `meta`. A reply is empty on success,
/// otherwise an error message.
public final class GroupSettingsMachine extends SmallMachine<GroupSettingCommand, String> {

    private static final int GROUP_BYTES = 200;
    private static final int SETTING_BYTES = 56;

    private final TreeMap<String, Map<String, String>> groups = new TreeMap<>();
    private final TreeMap<String, Map<String, String>> changed = new TreeMap<>();
    private final Map<String, Map<String, String>> views = new ConcurrentHashMap<>();
    private final NamespaceBytes heapBytes = new NamespaceBytes();
    private @Nullable BiConsumer<String, Map<String, String>> listener;

    public GroupSettingsMachine() {
        super(MachineId.GROUP_SETTINGS, GroupSettingCommand.CODEC);
    }

    /// Returns a group's non-default settings as of the last published command. Any thread.
    public Map<String, String> overrides(String group) {
        return views.getOrDefault(group, Map.of());
    }

    /// Returns a live view of all non-default settings, by group. Any thread.
    public Map<String, Map<String, String>> all() {
        return Collections.unmodifiableMap(views);
    }

    /// Notifies `subscriber` of every group with settings, and then of each change. Apply thread.
    public void subscribe(BiConsumer<String, Map<String, String>> subscriber) {
        views.forEach(subscriber);
        listener = subscriber;
    }

    /// Returns the estimated heap. Any thread.
    public NamespaceBytes heapBytes() {
        return heapBytes;
    }

    public static long sizeOf(String group, Map<String, ? extends @Nullable String> settings) {
        long bytes = 0;
        for (var setting : settings.entrySet()) {
            if (setting.getValue() instanceof String value) {
                bytes += SETTING_BYTES + HeapSize.of(setting.getKey()) + HeapSize.of(value);
            }
        }
        return bytes == 0 ? 0 : bytes + GROUP_BYTES + HeapSize.of(group);
    }

    @Override
    public Applied<String> apply(long offset, long timeMs, GroupSettingCommand command) {
        Map<String, String> settings =
                new TreeMap<>(groups.getOrDefault(command.group(), Map.of()));
        command.changes()
                .forEach(
                        (key, value) -> {
                            if (value == null) {
                                settings.remove(key);
                            } else {
                                settings.put(key, value);
                            }
                        });
        if (!settings.isEmpty()
                && !groups.containsKey(command.group())
                && groups.size() >= GroupSettingStore.MAX_GROUPS) {
            return Applied.of(
                    "Too many groups with custom settings (limit: %d)"
                            .formatted(GroupSettingStore.MAX_GROUPS));
        }
        if (settings.isEmpty()) {
            groups.remove(command.group());
        } else {
            groups.put(command.group(), settings);
        }
        changed.put(command.group(), Map.copyOf(settings));
        return Applied.of("");
    }

    @Override
    public void publish(long appliedOffset) {
        changed.forEach(
                (group, settings) -> {
                    heapBytes.add(
                            QualifiedName.namespaceOf(group),
                            sizeOf(group, settings) - sizeOf(group, overrides(group)));
                    if (settings.isEmpty()) {
                        views.remove(group);
                    } else {
                        views.put(group, settings);
                    }
                });
        BiConsumer<String, Map<String, String>> subscriber = listener;
        if (subscriber != null) {
            changed.forEach(subscriber);
        }
        changed.clear();
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        out.number(groups.size());
        groups.forEach(
                (group, settings) ->
                        GroupSettingCommand.CODEC.write(
                                out,
                                new GroupSettingCommand(group, new LinkedHashMap<>(settings))));
    }

    @Override
    protected void read(FieldReader in) {
        groups.keySet().forEach(group -> changed.put(group, Map.of()));
        groups.clear();
        for (long left = in.number(); left > 0; left--) {
            apply(0, 0, GroupSettingCommand.CODEC.read(in));
        }
    }
}
