package io.mainstay.server.config;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.kernel.placement.NodeRoles;

import java.util.List;

/// The settings that reserve a node for some features or for one namespace.
public final class RoleSettings {
    private static final String ROLES = "node.roles";
    private static final String NAMESPACE = "node.namespace";

    static final List<Setting> ALL =
            List.of(
                    Setting.of(
                            Setting.Type.LIST,
                            ROLES,
                            "",
                            "Features whose state this node is reserved for: services, keys, queues, topics, or gateway for none; empty: all. Every node still serves every client."),
                    Setting.of(
                            Setting.Type.TEXT,
                            NAMESPACE,
                            "",
                            "Namespace whose queues, topics and Redis keys this node is reserved for; empty: none."));

    private RoleSettings() {}

    public static NodeRoles rolesOf(SettingValues values) {
        return NodeRoles.of(values.list(ROLES), values.text(NAMESPACE));
    }

    static List<SettingViolation> check(SettingValues values) {
        String namespace = values.text(NAMESPACE);
        if (!namespace.isEmpty() && !NamespaceName.isValid(namespace)) {
            return List.of(
                    new SettingViolation(
                            NAMESPACE,
                            "%s is \"%s\", allowed: %s"
                                    .formatted(NAMESPACE, namespace, NamespaceName.RULE)));
        }
        List<String> allowed = NodeRoles.of(List.of(), namespace).labels();
        return values.list(ROLES).stream()
                .filter(role -> allowed.stream().noneMatch(role::equalsIgnoreCase))
                .map(
                        role ->
                                new SettingViolation(
                                        ROLES,
                                        "%s has \"%s\", allowed%s: %s"
                                                .formatted(
                                                        ROLES,
                                                        role,
                                                        namespace.isEmpty()
                                                                ? ""
                                                                : " with " + NAMESPACE,
                                                        String.join(", ", allowed))))
                .toList();
    }
}
