package io.mainstay.server.node;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.common.setting.Setting;
import io.mainstay.head.base.SettingsAdmin;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.config.StoredSettings;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Sends a change of settings to the [SettingsUpdater] of every node. Nothing is replicated: the caller learns
/// which nodes have missed the change, and repeats it.
final class SettingsAdminService implements SettingsAdmin {
    private static final RpcMethod<Change, List<Outcome>> STORE =
            new RpcMethod<>(
                    RpcMethod.Numbers.STORE_SETTINGS,
                    20_000,
                    FieldCodec.of(Change.class),
                    FieldCodec.of(Outcome.class).list());

    private final NodeCore core;
    private final SettingsCatalog catalog;
    private final PeerRpc rpc;

    /// Null until the node has opened its listeners.
    private volatile @Nullable SettingsUpdater updater;

    SettingsAdminService(NodeCore core, SettingsCatalog catalog) {
        this.core = core;
        this.catalog = catalog;
        rpc = core.services().get(PeerRpc.class);
        rpc.serve(
                STORE,
                (_, change, done) ->
                        core.platform()
                                .threads()
                                .startVirtual("store-settings", () -> done.accept(update(change))));
        core.services()
                .get(HealthChecks.class)
                .addNodeCheck(
                        "settings-pending",
                        "Settings of a migration are not in effect",
                        "Restart the node. If a listener stays closed, another program uses its port.",
                        () ->
                                updater instanceof SettingsUpdater started
                                        ? started.pendingKeys()
                                        : List.of());
    }

    void onStarted(SettingsUpdater started) {
        updater = started;
    }

    @Override
    public CompletionStage<List<Outcome>> store(Change change) {
        Optional<String> problem = findProblem(change);
        if (problem.isPresent()) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(problem.get()));
        }
        CompletableFuture<List<Outcome>> result = new CompletableFuture<>();
        rpc.callAll(
                STORE,
                change,
                responses -> {
                    List<Outcome> outcomes = new ArrayList<>();
                    core.cluster()
                            .members()
                            .byNode()
                            .forEach(
                                    (node, member) -> {
                                        if (!responses.byNode().containsKey(node)) {
                                            outcomes.addAll(
                                                    failed(
                                                            member.name(),
                                                            change,
                                                            "the node did not respond; repeat the command when it is up"));
                                        }
                                    });
                    responses.byNode().values().forEach(outcomes::addAll);
                    result.complete(outcomes);
                });
        return result;
    }

    private Optional<String> findProblem(Change change) {
        return change.settings().entrySet().stream()
                .flatMap(each -> validate(each.getKey(), each.getValue()).stream())
                .findFirst();
    }

    private Optional<String> validate(String key, String value) {
        Setting setting = catalog.find(key);
        if (setting == null
                || !StoredSettings.isStorable(key)
                || (key.endsWith(".enabled") && !value.equals("true"))) {
            return Optional.of(key + " can be set like this only in a node's own configuration");
        }
        return setting.validate(value);
    }

    private List<Outcome> update(Change change) {
        String name = core.cluster().name();
        try {
            return updater instanceof SettingsUpdater started
                    ? started.update(change)
                    : failed(name, change, "the node is starting; repeat the command");
        } catch (IOException | ConfigException | RuntimeException e) {
            return failed(name, change, String.valueOf(e.getMessage()));
        }
    }

    private static List<Outcome> failed(String node, Change change, String reason) {
        return change.settings().keySet().stream()
                .sorted()
                .map(key -> new Outcome(node, key, State.FAILED, reason))
                .toList();
    }
}
