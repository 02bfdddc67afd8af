package io.mainstay.server.node;

import io.mainstay.configuration.api.GitSource;
import io.mainstay.configuration.git.GitSettings;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.SettingsAdmin;
import io.mainstay.head.base.SettingsAdmin.Outcome;
import io.mainstay.head.base.SettingsAdmin.State;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.config.ConfigOrigin;
import io.mainstay.server.config.ResolvedConfig;
import io.mainstay.server.config.StoredSettings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Changes the [StoredSettings] of this node. Closed listeners open at once; settings that the node
/// already uses wait for a restart. Thread-safe.
final class SettingsUpdater implements AutoCloseable {
    private final NodeCore core;
    private final HeadManager heads;

    /// The settings in use. Written under this object's lock, like the following fields.
    private volatile ResolvedConfig running;

    /// The settings of the next start.
    private volatile ResolvedConfig next;

    private boolean isClosed;

    SettingsUpdater(ResolvedConfig config, NodeCore core, HeadManager heads) {
        this.core = core;
        this.heads = heads;
        running = config;
        next = config;
    }

    /// Returns the stored keys that are not in effect. Does not block.
    List<String> pendingKeys() {
        return next.all().stream()
                .filter(value -> value.origin().layer() == ConfigOrigin.Layer.STORED)
                .filter(value -> !isInEffect(value.setting().key(), value.text()))
                .map(value -> value.setting().key())
                .toList();
    }

    /// Stores all of the settings that the operator has not configured, or none.
    synchronized List<Outcome> update(SettingsAdmin.Change change)
            throws IOException, ConfigException {
        if (isClosed) {
            throw new IOException("the node is stopping");
        }
        SortedMap<String, String> wanted = new TreeMap<>(change.settings());
        wanted.replaceAll((key, value) -> running.setting(key).normalize(value));
        Set<String> unchanged =
                wanted.keySet().stream()
                        .filter(key -> isInEffect(key, wanted.getOrDefault(key, "")))
                        .collect(Collectors.toSet());
        SortedMap<String, String> stored = merge(wanted, unchanged, change.overwrite());
        ResolvedConfig validated = ConfigLoader.withStored(running, stored);
        StoredSettings.write(core.platform().disk(), stored);
        next = validated;

        for (Domain domain : core.domains()) {
            running = runningWith(stored, domain.reconfigure(next));
        }
        Map<String, String> failures = openListeners(wanted.keySet(), stored);
        List<Outcome> outcomes = new ArrayList<>();
        wanted.forEach(
                (key, value) ->
                        outcomes.add(
                                unchanged.contains(key)
                                        ? outcome(key, State.UNCHANGED, "")
                                        : outcomeOf(key, value, failures)));
        return outcomes.stream().map(this::withMirrorState).toList();
    }

    private Outcome withMirrorState(Outcome outcome) {
        GitSource git = core.services().find(GitSource.class).orElse(null);
        if (git == null
                || !outcome.key().equals(GitSettings.URL_KEY)
                || !outcome.detail().isEmpty()) {
            return outcome;
        }
        List<String> problems = git.problems();
        if (!problems.isEmpty()) {
            git.requestPoll();
            return outcome(
                    outcome.key(), State.FAILED, "the last poll failed: " + problems.getFirst());
        }
        return git.isLoaded()
                ? outcome
                : outcome(outcome.key(), State.STARTING, "the repository is not mirrored yet");
    }

    private SortedMap<String, String> merge(
            Map<String, String> wanted, Set<String> unchanged, boolean overwrite)
            throws IOException, ConfigException {
        SortedMap<String, String> stored = StoredSettings.read(running);
        for (Map.Entry<String, String> setting : wanted.entrySet()) {
            String key = setting.getKey();
            boolean isOpenByDefault =
                    key.endsWith(".enabled")
                            && unchanged.contains(key)
                            && !next.isExplicitlySet(key);
            // The next start may be without the plan file.
            boolean isOverridden =
                    running.overridingOrigin(key)
                            .filter(origin -> origin.layer() != ConfigOrigin.Layer.PLAN)
                            .isPresent();
            if (isOpenByDefault || isOverridden) {
                continue;
            }
            String earlier = stored.put(key, setting.getValue());
            if (earlier == null || earlier.equals(setting.getValue())) {
                continue;
            }
            if (!overwrite) {
                throw new IOException(
                        "an earlier plan has stored another " + key + "; --overwrite replaces it");
            }
            if (key.equals(GitSettings.URL_KEY)) {
                // The earlier credentials and labels belong to the earlier repository.
                stored.keySet()
                        .removeIf(
                                each ->
                                        each.startsWith(GitSettings.PREFIX)
                                                && !wanted.containsKey(each));
            }
        }
        return stored;
    }

    /// Returns the reason for each key of a listener that stays closed.
    private Map<String, String> openListeners(Set<String> wanted, Map<String, String> stored) {
        Map<String, String> failures = new HashMap<>();
        for (HeadFactory factory : heads.all()) {
            List<String> keys = HeadManager.portKeys(factory);
            if (heads.running().contains(factory) || Collections.disjoint(keys, wanted)) {
                continue;
            }
            try {
                ResolvedConfig changed = runningWith(stored, keys);
                if (!factory.isEnabled(changed)) {
                    throw new IOException("the node's configuration disables this listener");
                }
                heads.add(factory, changed);
                running = changed;
            } catch (IOException | ConfigException e) {
                keys.forEach(key -> failures.put(key, String.valueOf(e.getMessage())));
            }
        }
        return failures;
    }

    private ResolvedConfig runningWith(Map<String, String> stored, List<String> keys)
            throws ConfigException {
        Map<String, String> selected = new TreeMap<>(stored);
        selected.keySet().retainAll(keys);
        return selected.isEmpty() ? running : ConfigLoader.withStored(running, selected);
    }

    private boolean isInEffect(String key, String value) {
        return running.text(key).equals(value)
                && (!key.matches(".*\\.(enabled|port)")
                        || heads.addresses().containsKey(key.substring(0, key.lastIndexOf('.'))));
    }

    private Outcome outcomeOf(String key, String value, Map<String, String> failures) {
        if (failures.get(key) instanceof String reason) {
            return outcome(key, State.FAILED, reason);
        }
        if (isInEffect(key, value)) {
            return outcome(key, State.APPLIED, "");
        }
        return running.overridingOrigin(key)
                .map(
                        origin ->
                                outcome(
                                        key,
                                        State.OVERRIDDEN,
                                        "it stays \"%s\" because of %s"
                                                .formatted(running.value(key).display(), origin)))
                .orElse(outcome(key, State.PENDING, "stored; restart the node to apply it"));
    }

    private Outcome outcome(String key, State state, String detail) {
        return new Outcome(core.cluster().name(), key, state, detail);
    }

    /// Waits for a running update.
    @Override
    public synchronized void close() {
        isClosed = true;
    }
}
