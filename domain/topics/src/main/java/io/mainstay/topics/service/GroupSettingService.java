package io.mainstay.topics.service;

import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.runtime.CommandWriter;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.SettingsOutcome;
import io.mainstay.topics.command.GroupSettingCommand;
import io.mainstay.topics.state.GroupSettingsMachine;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Implements [GroupSettingStore] on `meta`, the raft group for cluster metadata: reads and changes
/// the settings of consumer groups and share groups.
final class GroupSettingService implements GroupSettingStore {

    private static final long MAX_PENDING_BYTES = 4L << 20;

    private final GroupSettingsMachine machine;
    private final CommandWriter<String> changes;

    GroupSettingService(RaftGroup meta, GroupSettingsMachine machine) {
        this.machine = machine;
        this.changes = new CommandWriter<>(meta, MachineId.GROUP_SETTINGS, MAX_PENDING_BYTES);
    }

    @Override
    public Map<String, String> overrides(String group) {
        return machine.overrides(group);
    }

    @Override
    public CompletableFuture<SettingsOutcome> change(
            String group, Map<String, @Nullable String> updates) {
        String error = GroupSetting.validate(updates);
        if (error != null) {
            return CompletableFuture.completedFuture(new SettingsOutcome.Invalid(error));
        }
        CompletableFuture<SettingsOutcome> result = new CompletableFuture<>();
        changes.write(
                new EncodedCommand(
                        GroupSettingCommand.LEVEL,
                        new GroupSettingCommand(group, new TreeMap<>(updates)).encode(),
                        false),
                reply -> result.complete(SettingsOutcomes.of(reply)));
        return result;
    }
}
