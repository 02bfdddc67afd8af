package io.mainstay.server.objectstore;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The configuration keys of the log archive.
public final class ArchiveSettings {
    public static final String DIRECTORY = "archive.directory";
    public static final String OBJECT_STORE = "archive.object-store";
    public static final String RETENTION_HOURS = "archive.retention-hours";
    public static final String INTERVAL = "archive.interval-ms";

    public static final List<Setting> ALL =
            List.of(
                    Setting.of(
                            Setting.Type.PATH,
                            DIRECTORY,
                            "",
                            "Directory for the log archive, which all nodes share; empty: none."),
                    Setting.of(
                            Setting.Type.SWITCH,
                            OBJECT_STORE,
                            "false",
                            "Whether the log archive is kept in the object store; excludes archive.directory."),
                    Setting.number(
                            RETENTION_HOURS,
                            "168",
                            "hours",
                            1,
                            8_784,
                            "Time for which the log archive keeps restore points."),
                    Setting.number(
                            INTERVAL,
                            "5000",
                            "ms",
                            100,
                            600_000,
                            "Time between two restore points of the log archive."));

    private ArchiveSettings() {}

    public static boolean isConfigured(SettingValues values) {
        return values.isOn(OBJECT_STORE) || values.path(DIRECTORY).isPresent();
    }

    public static List<SettingViolation> check(SettingValues values) {
        List<SettingViolation> violations = new ArrayList<>();
        if (values.isOn(OBJECT_STORE) && values.path(DIRECTORY).isPresent()) {
            violations.add(
                    new SettingViolation(
                            OBJECT_STORE,
                            OBJECT_STORE
                                    + " and "
                                    + DIRECTORY
                                    + " are both set; allowed: one of them"));
        } else if (values.isOn(OBJECT_STORE) && !ObjectStoreSettings.isConfigured(values)) {
            violations.add(
                    new SettingViolation(
                            OBJECT_STORE, OBJECT_STORE + " requires object-store.endpoint"));
        }
        Path data = Path.of(values.text("data.dir")).toAbsolutePath().normalize();
        if (values.path(DIRECTORY)
                .filter(directory -> directory.toAbsolutePath().normalize().startsWith(data))
                .isPresent()) {
            violations.add(
                    new SettingViolation(
                            DIRECTORY,
                            "%s is \"%s\", which is inside the data directory; allowed: any other directory"
                                    .formatted(DIRECTORY, values.text(DIRECTORY))));
        }
        return violations;
    }
}
