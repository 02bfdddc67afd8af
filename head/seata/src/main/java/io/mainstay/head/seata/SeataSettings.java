package io.mainstay.head.seata;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.Setting.Type;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;

import java.util.ArrayList;
import java.util.List;

/// The settings of the Seata listener, apart from its port.
final class SeataSettings {

    static final String MAX_CONNECTIONS = "seata.max-connections";
    static final String ADVERTISED_HOST = "seata.advertised-host";
    static final String REGISTRY_TYPES = "seata.registry.types";
    static final String REGISTRY_CLUSTER = "seata.registry.cluster";
    static final String NACOS_SERVICE = "seata.registry.nacos-service";
    static final String NACOS_NAMESPACE = "seata.registry.nacos-namespace";
    static final String UNDO_LOG_DAYS = "seata.undo-log.keep-days";
    static final String UNDO_LOG_INTERVAL = "seata.undo-log.clean-interval-ms";

    static final String NACOS = "nacos";
    static final String EUREKA = "eureka";
    static final String ZOOKEEPER = "zk";

    static final List<Setting> ALL =
            List.of(
                    Setting.number(
                            MAX_CONNECTIONS,
                            "10000",
                            "connections",
                            1,
                            1_000_000,
                            "Maximum number of Seata client connections; an application usually opens two."),
                    Setting.of(
                            Type.TEXT,
                            ADVERTISED_HOST,
                            "",
                            "Host or host:port by which Seata's clients reach this node, for xids and registries. Needed behind NAT or a proxy."),
                    Setting.of(
                            Type.LIST,
                            REGISTRY_TYPES,
                            "",
                            "Registries in which this node registers itself for Seata clients: any of eureka, nacos and zk."),
                    Setting.of(
                            Type.TEXT,
                            REGISTRY_CLUSTER,
                            "default",
                            "Name that this node registers under: the value of the clients' seata.service.vgroup-mapping."),
                    Setting.of(
                            Type.TEXT,
                            NACOS_SERVICE,
                            "SEATA_GROUP@@seata-server",
                            "Nacos service that this node registers under: the clients' seata.registry.nacos.group and application, joined by @@."),
                    Setting.of(
                            Type.TEXT,
                            NACOS_NAMESPACE,
                            "public",
                            "Id of the Nacos namespace of seata.registry.nacos-service."),
                    Setting.number(
                            UNDO_LOG_DAYS,
                            "7",
                            "days",
                            2,
                            3_650,
                            "Age after which Seata clients delete undo_log rows. Rows of open transactions are kept."),
                    Setting.number(
                            UNDO_LOG_INTERVAL,
                            "86400000",
                            "ms",
                            1_000,
                            2_592_000_000L,
                            "Interval between two cleanups of a database's undo_log."));

    private SeataSettings() {}

    static List<SettingViolation> check(SettingValues values) {
        List<SettingViolation> found = new ArrayList<>();
        String advertised = values.text(ADVERTISED_HOST);
        if (!advertised.isEmpty() && SeataAddress.parse(advertised) == null) {
            found.add(
                    invalid(
                            values,
                            ADVERTISED_HOST,
                            "host or host:port, with a host of up to 64 characters"));
        }
        if (!List.of(EUREKA, NACOS, ZOOKEEPER).containsAll(values.list(REGISTRY_TYPES))) {
            found.add(invalid(values, REGISTRY_TYPES, "any of eureka, nacos and zk"));
        }
        if (!values.text(REGISTRY_CLUSTER).matches("\\w[\\w.-]{0,63}")) {
            found.add(
                    invalid(values, REGISTRY_CLUSTER, "1 to 64 letters, digits, '_', '.' or '-'"));
        }
        if (!values.text(NACOS_SERVICE).matches("[\\w.:-]{1,120}@@[\\w.:-]{1,120}")) {
            found.add(invalid(values, NACOS_SERVICE, "GROUP@@name"));
        }
        if (!NamespaceName.isValid(values.text(NACOS_NAMESPACE))) {
            found.add(invalid(values, NACOS_NAMESPACE, NamespaceName.RULE));
        }
        return found;
    }

    private static SettingViolation invalid(SettingValues values, String key, String allowed) {
        return new SettingViolation(
                key, "%s is '%s', allowed: %s".formatted(key, values.text(key), allowed));
    }
}
