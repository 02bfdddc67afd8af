package io.mainstay.server.config;

import io.mainstay.access.api.NetworkRule;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingViolation;

import java.util.List;

/// The settings with which a node applies a plan of `mainstay migrate` at its start.
public final class MigrationSettings {
    /// Stands for the subnets of the node's network interfaces.
    public static final String ATTACHED = "attached";

    public static final Setting PLAN =
            Setting.of(
                    Setting.Type.PATH,
                    "migration.plan",
                    "",
                    "Plan file of 'mainstay migrate'. Its settings replace the defaults. Its users, documents and routes are created before the node is ready, once for each version of the file.");

    public static final Setting OPEN_NETWORKS =
            Setting.of(
                    Setting.Type.LIST,
                    "migration.open-networks",
                    "",
                    "Networks from which the applications of migration.plan that have no credentials may connect. attached means the subnets of this node's interfaces, for a container. If empty: loopback, on a node that listens only there.");

    private MigrationSettings() {}

    static List<SettingViolation> check(ResolvedConfig config) {
        String key = OPEN_NETWORKS.key();
        List<String> networks = config.list(key);
        if (!networks.isEmpty() && config.path(PLAN.key()).isEmpty()) {
            return List.of(new SettingViolation(key, key + " needs " + PLAN.key()));
        }
        try {
            networks.stream()
                    .filter(each -> !each.equals(ATTACHED))
                    .forEach(NetworkRule::normalize);
            return List.of();
        } catch (IllegalArgumentException invalid) {
            return List.of(new SettingViolation(key, key + ": " + invalid.getMessage()));
        }
    }
}
